import type { ComponentProps, ReactNode } from 'react';

import classes from './components.module.css';
import { ToneIcon, type DisplayTone } from './StateBadge';

interface NoticeProps extends Omit<ComponentProps<'div'>, 'title'> {
  tone: DisplayTone;
  title?: ReactNode;
  actions?: ReactNode;
}

/** A tinted message box. Pass `role="alert"` or `role="status"` to have it announced. */
export function Notice({ tone, title, actions, children, ...rest }: NoticeProps) {
  return (
    <div className={classes.notice} data-tone={tone} {...rest}>
      <ToneIcon tone={tone} size={18} />
      <div className={classes.noticeBody}>
        {title && <strong>{title}</strong>}
        {children}
      </div>
      {actions}
    </div>
  );
}
