import { Anchor, Group } from '@mantine/core';

import { ToneIcon } from '../../components';

/** Plain text in which the HTTP and HTTPS addresses are links. */
export function Links({ text }: { text: string }) {
  return text.split(/(https?:\/\/[\w.:[\]-]*[\w\]])/).map((part, index) =>
    index % 2 === 1 ? (
      <Anchor key={index} href={part} target="_blank" rel="noreferrer" underline="always" mr="xs">
        {part}
      </Anchor>
    ) : (
      part
    ),
  );
}

export function Addresses({ text }: { text: string }) {
  return (
    <Group gap={8} wrap="nowrap" align="baseline">
      <ToneIcon tone="info" labelled />
      <div>
        <Links text={text} />
      </div>
    </Group>
  );
}
