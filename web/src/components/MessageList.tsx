import type { Message } from '../api/types';
import { Command } from './Command';
import classes from './components.module.css';
import { ToneIcon, type DisplayTone } from './StateBadge';

/** Plain text in which backticks mark code. Nothing else is interpreted. */
export function RichText({ text }: { text: string }) {
  return (
    <span className={classes.richText}>
      {text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part))}
    </span>
  );
}

interface MessageListProps {
  messages: Message[];
  /** Puts the tone's icon before each message. */
  tone?: DisplayTone;
  /** For messages that are already listed under their host. */
  hideHost?: boolean;
}

export function MessageList({ messages, tone, hideHost }: MessageListProps) {
  if (messages.length === 0) return null;
  return (
    <ul className={classes.messages}>
      {messages.map(({ code, host, text, commands, log }, index) => (
        <li key={index} data-code={code || undefined}>
          {tone && <ToneIcon tone={tone} labelled />}
          <div>
            {host && !hideHost && !text.startsWith(host) && <b className={classes.messageHost}>{host}</b>}
            <RichText text={text} />
            {log && <pre className={classes.log}>{log.join('\n')}</pre>}
            {commands
              .filter((command) => !text.includes(`\`${command}\``))
              .map((command, position) => (
                <Command key={position} command={command} />
              ))}
          </div>
        </li>
      ))}
    </ul>
  );
}
