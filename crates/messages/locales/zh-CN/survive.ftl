# 终端上的 `quorate survive`；与页面共用的文字在 page.ftl。

survive-basis = { $hosts } 台主机；依据集群文件，按部署所用的规则计算
survive-page = 页面已写入 { $path }
survive-ends = { $capability }：以下任一故障都会使其不可用：{ $sets }
survive-ends-together = { $capability }：以下任一组合同时故障都会使其不可用：{ $sets }
survive-no-set = { $capability }：没有小规模的故障组合能使其不可用
survive-cut = { $cut }：内部可用：{ $near }；外部可用：{ $far }
column-any-one = 任意 1 台
column-any-two = 任意 2 台
column-availability = 可用性
column-minutes = 年停机时间（分钟）
margin-many = 多台
margin-and-settled = 同时 { $now }，先后 { $settled }
open-psa-top = { $tree }，{ $gate }：最小割集 { $total } 个（按阶：{ $orders }）；概率 { $probability }
open-psa-limited = { $tree }，{ $gate }：所求阶数以内的最小割集 { $total } 个（按阶：{ $orders }），可能还有更大的；概率 { $probability }
plan-survives = 可容忍故障数：
plan-margin = { $capability }：可容忍故障数由 { $before } 变为 { $after }
