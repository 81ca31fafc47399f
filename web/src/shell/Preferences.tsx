import { ActionIcon, Button, Group, Menu, useMantineColorScheme } from '@mantine/core';
import { Check, Moon, Sun, SunMoon } from 'lucide-react';
import { useTranslation } from 'react-i18next';

import { setLanguage, useLanguage } from '../i18n';

const SCHEME_ICONS = { auto: SunMoon, light: Sun, dark: Moon };

export function Preferences() {
  const { t } = useTranslation('shell');
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const other = useLanguage() === 'en' ? 'zh-CN' : 'en';
  const Current = SCHEME_ICONS[colorScheme];
  return (
    <Group gap={2} wrap="nowrap">
      <Button variant="subtle" color="gray" size="xs" px={8} fw={500} lang={other} onClick={() => setLanguage(other)}>
        {other === 'en' ? 'English' : '中文'}
      </Button>
      <Menu position="bottom-end" width={160} shadow="md" withInitialFocusPlaceholder={false} menuItemTabIndex={0}>
        <Menu.Target>
          <ActionIcon variant="subtle" color="gray" size={30} aria-label={t('theme.label')} title={t('theme.label')}>
            <Current size={17} aria-hidden />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          {(['auto', 'light', 'dark'] as const).map((scheme) => {
            const Icon = SCHEME_ICONS[scheme];
            return (
              <Menu.Item
                key={scheme}
                leftSection={<Icon size={15} aria-hidden />}
                rightSection={scheme === colorScheme && <Check size={15} role="img" aria-label={t('theme.current')} />}
                onClick={() => setColorScheme(scheme)}
              >
                {t(`theme.${scheme}`)}
              </Menu.Item>
            );
          })}
        </Menu.Dropdown>
      </Menu>
    </Group>
  );
}
