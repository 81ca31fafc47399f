# What Quorate keeps on a compute host, with placeholders for the certificates and the agent.
from io import StringIO

from pyinfra import host
from pyinfra.operations import files, server, systemd

UNIT = "[Service]\nUser=agent\nExecStart=/usr/local/bin/agent infinity\n[Install]\nWantedBy=multi-user.target\n"
SYSCTL = "net.ipv4.ip_nonlocal_bind = 1\nnet.ipv4.tcp_keepalive_time = 60\n"

if not host.data.foundation:
    sysctl = files.put(name="kernel settings", src=StringIO(SYSCTL), dest="/etc/sysctl.d/90-ha.conf")
    server.shell(name="apply them", commands=["sysctl -p /etc/sysctl.d/90-ha.conf"], _if=sysctl.did_change)
    server.user(name="the agent's account", user="agent", system=True, ensure_home=False)
    for owner in ("pki", "agent"):
        files.directory(name=f"{owner} directory", path=f"/etc/cluster/{owner}", mode="750")
        for name in ("ca.crt", "own.crt", "own.key"):
            files.put(name=f"{owner}/{name}", src=StringIO(host.name), dest=f"/etc/cluster/{owner}/{name}", mode="640")
    files.link(name="the agent's binary", path="/usr/local/bin/agent", target="/bin/sleep")
    files.put(name="its configuration", src=StringIO(host.name), dest="/etc/cluster/agent.json")
    files.put(name="its unit", src=StringIO(UNIT), dest="/etc/systemd/system/agent.service")
    systemd.service(name="it runs", service="agent", running=True, enabled=True)
