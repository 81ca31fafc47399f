import { Checkbox, Text, TextInput } from '@mantine/core';
import { Search } from 'lucide-react';
import { useState } from 'react';
import { useTranslation } from 'react-i18next';

import classes from './operate.module.css';

const FILTER_FROM = 10;
const MAX_SHOWN = 60;

interface Props {
  label: string;
  description?: string;
  options: string[];
  value: string[];
  onChange: (value: string[]) => void;
}

/** A choice of several among any number of options. The filter never hides a chosen one. */
export function CheckList({ label, description, options, value, onChange }: Props) {
  const { t } = useTranslation('operate');
  const [filter, setFilter] = useState('');
  const matches = options.filter((option) => option.includes(filter.trim().toLowerCase()));
  const shown = [...new Set([...matches.slice(0, MAX_SHOWN), ...value])];
  return (
    <Checkbox.Group {...{ label, description, value, onChange }}>
      {options.length >= FILTER_FROM && (
        <TextInput
          type="search"
          size="xs"
          mt={6}
          leftSection={<Search size={14} />}
          aria-label={t('form.filter')}
          placeholder={t('form.filter')}
          value={filter}
          onChange={(event) => setFilter(event.currentTarget.value)}
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
        />
      )}
      <div className={classes.options}>
        {shown.map((option) => (
          <Checkbox key={option} value={option} label={option} />
        ))}
        {shown.length === 0 && <Text c="dimmed">{t('form.noOption')}</Text>}
      </div>
      {matches.length > MAX_SHOWN && (
        <Text size="xs" c="dimmed" mt={4}>
          {t('form.narrow', { shown: MAX_SHOWN, total: matches.length })}
        </Text>
      )}
    </Checkbox.Group>
  );
}
