import type en from '../en/backups';
import type { Translation } from '../translation';

export default {
  backups: {
    description: '可用的备份，按时间从新到旧排列。',
    create: '立即备份',
    restore: '恢复',
    restoreNamed: '恢复 {{id}}',
    notConfigured: '尚未配置备份',
    notConfiguredText: '复制无法防止数据被误删或损坏。请在集群文件中添加 `backup` 配置并应用。',
    none: '还没有备份',
    noneReported: '没有主机上报备份',
    incomplete: '此列表仅包含各主机上报的备份。如需完整列表，请运行 `quorate backup list db`。',
    latest: '最近备份：{{kind}}',
    recoverable: '时间点恢复最晚可至',
    id: '备份',
    taken: '创建时间',
    size: '大小',
    verification: '校验',
    verified: '已校验',
    failed: '校验失败',
  },
} satisfies Translation<typeof en>;
