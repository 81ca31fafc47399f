import type en from '../en/common';
import type { Translation } from '../translation';

export default {
  state: {
    healthy: '健康',
    degraded: '降级',
    down: '不可用',
    unreachable: '不可达',
    maintenance: '维护中',
    unknown: '未知',
    stale: '数据过时',
  },
  tone: { info: '信息', good: '正常', warning: '警告', bad: '错误', neutral: '未知' },
  action: {
    copy: '复制',
    copied: '已复制',
    copyCommand: '复制命令',
    retry: '重试',
    refresh: '刷新',
    cancel: '取消',
    close: '关闭',
    showAll: '显示全部 {{total}} 项',
    showFewer: '收起',
  },
  loading: '正在加载…',
  error: {
    title: '请求失败',
    network: '无法连接控制台服务。请确认服务正在运行，且网络连接正常。',
    timeout: '控制台服务响应超时，请重试。',
    status: '控制台服务返回了 HTTP 状态码 {{status}}，请重试。',
  },
  time: {
    ago: '{{duration}}前',
    in: '{{duration}}后',
    ms: '{{value}} 毫秒',
    s: '{{value}} 秒',
    min: '{{value}} 分钟',
    h: '{{value}} 小时',
    d: '{{value}} 天',
  },
} satisfies Translation<typeof en>;
