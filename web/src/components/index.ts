export { Command, CopyButton } from './Command';
export { DataTable } from './DataTable';
export { MessageList, RichText } from './MessageList';
export { Notice } from './Notice';
export { PageHeader } from './PageHeader';
export { Panel } from './Panel';
export { EmptyState, ErrorState, LoadingState } from './placeholders';
export { StateBadge, ToneBadge, ToneIcon, type DisplayTone } from './StateBadge';
export { Duration, Elapsed, RelativeTime, Time } from './Time';
