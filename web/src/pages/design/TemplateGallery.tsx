import { Button, Group, Stack, Text, Title } from '@mantine/core';
import { Server, Star } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import type { Template } from '../../api/types';
import { ErrorState, LoadingState, RichText, ToneBadge } from '../../components';
import classes from './design.module.css';
import { useTemplates } from './templates';

const RECOMMENDED = 'three-node';

interface Choice {
  onChoose: (template: Template) => void;
}

function TemplateCard({ template, onChoose }: Choice & { template: Template }) {
  const { t } = useTranslation('design');
  const isRecommended = template.id === RECOMMENDED;
  return (
    <li className={classes.template} data-template={template.id}>
      <div className={classes.servers}>
        <span aria-hidden>
          {Array.from({ length: template.hosts }, (_, index) => (
            <Server key={index} size={template.hosts > 6 ? 16 : 24} strokeWidth={1.6} />
          ))}
        </span>
        {t('gallery.hosts', { count: template.hosts })}
      </div>
      <Group gap={4} justify="space-between">
        <Title order={3} fz={15}>
          {template.title}
        </Title>
        {isRecommended && (
          <ToneBadge tone="info" icon={Star}>
            {t('gallery.recommended')}
          </ToneBadge>
        )}
      </Group>
      <Text c="dimmed" flex={1}>
        <RichText text={template.description} />
      </Text>
      <Button
        variant={isRecommended ? 'filled' : 'default'}
        aria-label={t('gallery.useNamed', { title: template.title })}
        onClick={() => onChoose(template)}
      >
        {t('gallery.use')}
      </Button>
    </li>
  );
}

export function TemplateGallery({ onChoose }: Choice) {
  const { t } = useTranslation('design');
  const { data, error, refetch } = useTemplates();
  if (!data) return error ? <ErrorState error={error} onRetry={refetch} /> : <LoadingState />;
  return (
    <Stack gap="xl">
      {[false, true].map((isGuide) => (
        <section key={String(isGuide)}>
          <Title order={2}>{t(isGuide ? 'gallery.guides' : 'gallery.presets')}</Title>
          {isGuide && <Text c="dimmed">{t('gallery.guidesAbout')}</Text>}
          <ul className={classes.gallery}>
            {data.templates
              .filter((template) => template.isGuide === isGuide)
              .map((template) => (
                <TemplateCard key={template.id} template={template} onChoose={onChoose} />
              ))}
          </ul>
        </section>
      ))}
    </Stack>
  );
}
