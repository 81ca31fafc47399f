import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { MemberStatus } from '../../api/types';
import { DataTable, Limited, MessageList, StateBadge } from '../../components';
import { bySeverity } from '../../live/state';
import { useLive } from '../../live/useLive';
import { Since } from './Since';

interface MembersTableProps {
  label: string;
  /** The first column: the components of a host, or the hosts of a component. */
  column: string;
  rows: (MemberStatus & { title: string; to: string })[];
}

export function MembersTable({ label, column, rows }: MembersTableProps) {
  const { t } = useTranslation('views');
  const { stale } = useLive();
  return (
    <Limited items={rows.toSorted(bySeverity)} limit={30}>
      {(shown) => (
        <DataTable label={label} columns={[column, t('column.state'), t('column.details')]}>
          {shown.map(({ title, to, state, downSinceMs, messages }) => (
            <tr key={to}>
              <th scope="row">
                <Link to={to}>{title}</Link>
              </th>
              <td>
                <StateBadge state={state} stale={stale} />
              </td>
              <td>
                <MessageList messages={messages} hideHost />
                {downSinceMs != null && (
                  <div className="muted">
                    <Since ms={downSinceMs} />
                  </div>
                )}
              </td>
            </tr>
          ))}
        </DataTable>
      )}
    </Limited>
  );
}
