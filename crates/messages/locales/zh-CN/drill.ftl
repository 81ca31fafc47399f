# 终端上的 `quorate drill`；与页面共用的文字在 page.ftl。

drill-planned = 计划测试：{ $count } 项
drill-all-serve = 预测全部保持可用
drill-loses = 预测不可用：{ $capabilities }
drill-open = 可能不可用，取决于当时哪台主机是 leader：{ $capabilities }
drill-loses-held = 若 { $address } 由 { $hosts } 持有，预测{ $capability }不可用
drill-question = 这会向运行中的集群逐一注入故障，并逐一清除。开始吗？[y/N]
drill-stopping = 正在停止：先清除当前故障。再按一次 Ctrl-C 立即退出；主机会自动清除故障。
drill-begins = { $number }/{ $of }  { $name }
drill-awaiting-health = 集群不健康{ $what ->
        [none] {""}
       *[other] （{ $what }）
    }；最多等待 { $seconds } 秒，待其恢复
drill-steady = 全部可用；开始注入故障
drill-broken = 故障已注入；观察中
drill-undone = 故障已清除；等待集群恢复正常
drill-slowed-down = 主机过载，正在降低客户端的请求速率，此后测得的中断时间精度较低
drill-whole = 已恢复正常
drill-as-predicted = 与预测一致
drill-not-as-predicted = 与预测不一致
drill-columns = 预测 / 观察（服务中断时间）
drill-late-reads = 读到旧数据：{ $count } 次；对这种数据库已事先预测
drill-gaps = { $capability }：在预测可用的 { $trials } 次测试中，服务中断时间 p50 为 { $p50 }，最长 { $max }
column-fault = 故障
column-whole-after = 恢复耗时
note-drill-client-panicked = 测试客户端崩溃，因此本次试验没有结论。这是 Quorate 的缺陷{ $left ->
        [none] {""}
       *[other] 。清理未完成：{ $left }
    }。请用 `quorate status` 检查集群
