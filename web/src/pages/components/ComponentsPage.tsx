import { useTranslation } from 'react-i18next';
import { Link } from 'react-router';

import type { ComponentStatus } from '../../api/types';
import { DataTable, PageHeader, Panel, StateBadge } from '../../components';
import { componentPath } from '../../links';
import { bySeverity } from '../../live/state';
import { useLive } from '../../live/useLive';
import { HostLinks } from '../common/HostLinks';
import { WithCluster } from '../common/StageState';

/** `brief` omits the affected hosts. */
export function ComponentsTable({ components, brief }: { components: ComponentStatus[]; brief?: boolean }) {
  const { t } = useTranslation(['views', 'shell']);
  const { stale } = useLive();
  const columns = [t('column.component'), t('column.state'), t('column.members')];
  return (
    <DataTable
      narrow={brief}
      label={t('shell:nav.components')}
      columns={brief ? columns : [...columns, t('components.affected')]}
    >
      {components.toSorted(bySeverity).map(({ id, title, state, healthy, total, members }) => (
        <tr key={id} data-component={id}>
          <th scope="row">
            <Link to={componentPath(id)}>{title}</Link>
          </th>
          <td>
            <StateBadge state={state} stale={stale} />
          </td>
          <td>
            {stale ? '?' : healthy} / {total}
          </td>
          {!brief && (
            <td>
              {healthy < total && (
                <HostLinks hosts={members.filter((member) => member.state !== 'healthy').map(({ host }) => host)} />
              )}
            </td>
          )}
        </tr>
      ))}
    </DataTable>
  );
}

export function ComponentsPage() {
  const { t } = useTranslation(['views', 'shell']);
  const title = t('shell:nav.components');
  return (
    <WithCluster title={title}>
      {({ components }) => (
        <>
          <PageHeader title={title} description={t('components.description')} />
          <Panel flush>
            <ComponentsTable components={components} />
          </Panel>
        </>
      )}
    </WithCluster>
  );
}
