"""Delays all frames of a lab host by the given seconds in each direction. Many kernels lack netem.

The host's address moves to a veth pair, and this program relays frames between that pair and the real interface.
"""

import json
import queue
import socket
import subprocess
import sys
import threading
import time

ETH_P_ALL, SOL_PACKET, PACKET_VNET_HDR = 3, 263, 15


def ip(words: str) -> str:
    return subprocess.run(["ip", *words.split()], check=True, capture_output=True, text=True).stdout


def port(interface: str) -> socket.socket:
    raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    # Keeps the checksum and segmentation offloads of a frame.
    raw.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
    raw.bind((interface, ETH_P_ALL))
    return raw


def receive(source: socket.socket, frames: queue.SimpleQueue, delay: float) -> None:
    while True:
        frame, (_, _, kind, _, _) = source.recvfrom(1 << 17)
        if kind != socket.PACKET_OUTGOING:
            frames.put((time.monotonic() + delay, frame))


def send(target: socket.socket, frames: queue.SimpleQueue) -> None:
    while True:
        due, frame = frames.get()
        time.sleep(max(0, due - time.monotonic()))
        target.send(frame)


def main() -> None:
    real = json.loads(ip("-4 -json address show dev host0"))[0]["addr_info"][0]
    mac = json.loads(ip("-json link show dev host0"))[0]["address"]
    ip(f"link add far0 address {mac} type veth peer name relay0")
    ip("address flush dev host0")
    ip("link set host0 address 02:00:00:00:00:01 arp off promisc on")
    ip("link set relay0 arp off up")
    ip(f"address add {real['local']}/{real['prefixlen']} dev far0")
    ip("link set far0 up")
    outside, inside = port("host0"), port("relay0")
    for source, target in ((outside, inside), (inside, outside)):
        frames: queue.SimpleQueue = queue.SimpleQueue()
        threading.Thread(target=receive, args=(source, frames, float(sys.argv[1]))).start()
        threading.Thread(target=send, args=(target, frames)).start()


if __name__ == "__main__":
    main()
