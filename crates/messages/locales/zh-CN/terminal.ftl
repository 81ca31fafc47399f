# 围绕工作的提示：下一个命令、在等什么、哪些没有开始。

next-init = 下一步：把各主机的名称和地址写进文件，然后执行 `quorate check{ $file }`
next-init-printed = 下一步：用 `quorate init -o cluster.yaml` 保存，写入您的主机，然后执行 `quorate check`
next-check = 下一步：`quorate check --hosts{ $file }` 检查主机是否就绪；不做任何改动
next-check-hosts = 下一步：`quorate plan{ $file }` 预览变更
next-plan = 下一步：`quorate apply{ $file }` 确认后执行
next-engines = 下一步：`quorate apply --engines{ $file }` 在只有 systemd 和 SSH 的主机上部署
next-apply = 下一步：`quorate status{ $file }` 显示健康状态和可容忍故障数；`quorate drill{ $file }` 测试故障切换

step-waits = { $step } 在等待：{ $what }
note-step-starting = 正在进行就绪检查
steps-for-one-reason = { $steps } 步{ $why }
host-skipped = { $reason }。已跳过此主机；主机恢复后请运行 `quorate { $command }`
status-also-on = { $what }（{ $others } 也一样）
status-members-unreachable = 主机不可达：{ $hosts }

plan-total = { $hosts } 台主机共 { $steps } 步
plan-numbers = 组件编号是固定的（见 `apply -j`）；这里只列出本次计划涉及的组件。
plan-details = 查看每一处改动及每个文件的差异：`quorate plan --details{ $file }`
column-made = 新建
column-changed = 修改
column-started = 启动
column-restarted = 重启
column-stopped = 停止
column-removed = 删除
column-number = 编号
column-component = 组件
column-hosts = 主机

note-needs-linux = `quorate { $command }` 需要 Linux。请在 Linux 机器或 Linux 虚拟机中运行
note-output-incomplete = 标准输出没有写完（{ $error }）：现有内容不完整；请释放空间后重新执行
note-cluster-taken-back = { $cluster } 没有部署：已在本机上用 `quorate destroy` 将其卸载。要重新部署，请在终端运行 `quorate apply` 并核对主机指纹，或加上 --accept-new-host-keys：{ $keys }
next-kubeconfig = 下一步：`quorate kubeconfig{ $file }` 输出供 kubectl 使用的 kubeconfig；在控制平面节点上可直接使用 kubectl
next-handover = 下一步：`quorate handover{ $file }` 为平台的安装程序生成配置文件，并说明如何运行
handover-written = 已写入（只有您能读取）：{ $files }
region-nothing = 没有任何数据中心记录只指向本集群的某一台主机。
region-updated = 这些记录现在指向端点。
note-region-declined = 更新未得到确认
note-handover-not-healthy = 安装平台前集群必须处于健康状态。请先处理上面显示的问题，再重新运行
note-handover-file-differs = { $path } 被编辑过或并非由此生成，未作改动；没有写入任何文件。请把它移走，或用 --output 指定其他目录
note-handover-password-changed = { $names } 的密码已不是上次应用的那个，平台会得到旧密码；未写入任何文件。请先运行 `quorate apply`：即使没有主机需要更改，它也会保存新密码
note-handover-not-written = 无法写入 { $path }：{ $error }；请用 --output 指定其他目录

cluster-from-variable = 使用集群 { $cluster }（{ $path }，来自 QUORATE_FILE）
file-from-variable = 使用 { $path }（来自 QUORATE_FILE）
note-file-misplaced = { $file } 像是集群文件，但它位于 { $place } 的位置。{ $follow ->
    [true] 此处 -f 表示 --follow。请写成 --file { $file }
   *[false] 请紧接在 `quorate` 之后用 --file 指定它
  }
note-file-is-command = `{ $second }` 是子命令，不是集群文件。请用两条命令分别运行 `{ $first }` 和 `{ $second }`
note-file-passed-to-host = 使用的集群文件是 { $selected }；{ $file } 只会传给远程命令。要将它用作集群文件，请写成 `quorate exec --file { $file } HOST COMMAND`。在远程命令之前加上 `--` 可关闭此警告
note-tilde-not-expanded = shell 没有展开 `~`（请改用 $HOME）
note-language-unknown = 未知语言 `{ $value }`。中文请用 --lang zh-CN，英文请用 --lang en
subcommand-expected = `quorate { $command }` 之后必须紧跟子命令：{ $names }
note-file-named-twice = 命令行指定了两个集群文件：{ $first } 和 { $second }。请只用 --file 指定一个
note-file-option-unused = --file 不适用于此命令行。请删去它，或查看该命令的 --help
note-usage = { $problem }
note-command-interrupted = 命令已中断
confirm-needs-yes = 没有终端，无法请求确认。如需确认，请加上 --yes。
