import { MantineProvider } from '@mantine/core';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';

import { Links } from './Addresses';

test.each([
  ['Console: https://10.0.0.1:9350  https://[fd00::1]:9350.', ['https://10.0.0.1:9350', 'https://[fd00::1]:9350']],
  ['控制台：http://a.example。', ['http://a.example']],
  ['javascript:alert(1) file:///etc/hosts <a href=x>', []],
])('only HTTP and HTTPS addresses are links in %s', (text, expected) => {
  const html = renderToStaticMarkup(
    <MantineProvider>
      <Links text={text} />
    </MantineProvider>,
  );
  expect([...html.matchAll(/<a [^>]*href="([^"]*)"/g)].map((match) => match[1])).toEqual(expected);
});
