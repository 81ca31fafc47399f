// The Mantine theme. The colours are defined in global.css; every text colour has a contrast of at least 4.5:1.

import { createTheme, type CSSVariablesResolver } from '@mantine/core';

const CJK = '"PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", "Source Han Sans SC", "WenQuanYi Micro Hei"';

export const theme = createTheme({
  fontFamily: `-apple-system, BlinkMacSystemFont, "Segoe UI", Inter, Roboto, "Noto Sans", "Liberation Sans", Arial, ${CJK}, sans-serif`,
  fontFamilyMonospace: `ui-monospace, SFMono-Regular, Menlo, Consolas, "Liberation Mono", "DejaVu Sans Mono", ${CJK}, monospace`,
  fontSizes: { xs: '0.75rem', sm: '0.875rem', md: '0.875rem', lg: '1rem', xl: '1.25rem' },
  headings: {
    fontWeight: '600',
    sizes: {
      h1: { fontSize: '1.375rem', lineHeight: '1.3' },
      h2: { fontSize: '1rem', lineHeight: '1.4' },
      h3: { fontSize: '0.875rem', lineHeight: '1.4' },
      h4: { fontSize: '0.875rem', lineHeight: '1.4' },
    },
  },
  colors: {
    dark: [
      '#e3e7ed',
      '#c2c9d4',
      '#a0aab8',
      '#7b8695',
      '#3d4654',
      '#2d3540',
      '#222932',
      '#191e26',
      '#12161c',
      '#0d1015',
    ],
  },
  primaryColor: 'blue',
  defaultRadius: 6,
  cursorType: 'pointer',
  respectReducedMotion: true,
});

/** Mantine's default shades of these colours are too light for text. Use no other colour names. */
const TONES = { blue: 'accent', green: 'good', yellow: 'warning', orange: 'warning', red: 'bad', gray: 'neutral' };

const overrides = {
  '--mantine-color-text': 'var(--q-text)',
  '--mantine-color-dimmed': 'var(--q-muted)',
  '--mantine-color-placeholder': 'var(--q-muted)',
  '--mantine-color-error': 'var(--q-bad)',
  '--mantine-color-anchor': 'var(--q-accent)',
  ...Object.fromEntries(
    Object.entries(TONES).flatMap(([color, tone]) => [
      [`--mantine-color-${color}-text`, `var(--q-${tone})`],
      [`--mantine-color-${color}-outline`, `var(--q-${tone})`],
      [`--mantine-color-${color}-light-color`, `var(--q-${tone})`],
      [`--mantine-color-${color}-light`, `var(--q-${tone}-bg)`],
      [`--mantine-color-${color}-light-hover`, `color-mix(in srgb, var(--q-${tone}-bg), var(--q-${tone}) 6%)`],
      [`--mantine-color-${color}-filled`, `var(--q-${tone}-solid)`],
      [`--mantine-color-${color}-filled-hover`, `color-mix(in srgb, var(--q-${tone}-solid), black 12%)`],
    ]),
  ),
};

export const cssVariables: CSSVariablesResolver = () => ({ variables: {}, light: overrides, dark: overrides });
