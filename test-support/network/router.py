"""Routes IPv4 packets between TUN devices, with latency and loss. See network.mjs.

Usage: router.py DEVICE=ADDRESS...

Each line on stdin sets everybody's delay and one address's loss: "ONE_WAY_MS LOSS_RATE ADDRESS". The
router answers with the number of packets that this address has lost since its last line. It also
prints a line when it has started, and exits when stdin closes.

This is Python because Node cannot create a TUN device, and many container kernels lack netem.
"""
import collections
import fcntl
import os
import random
import select
import socket
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x0001, 0x1000
STDIN = 0
MAX_PACKET_BYTES = 65536
MAX_QUEUED_PACKETS = 10000


def create_device(name):
    device = os.open('/dev/net/tun', os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH', name.encode(), IFF_TUN | IFF_NO_PI))
    return device


def route(devices):
    delay_s = 0
    loss_rates = {}
    lost_counts = collections.Counter()
    queue = collections.deque()
    while True:
        timeout_s = max(0, queue[0][0] - time.monotonic()) if queue else None
        readable, _, _ = select.select([STDIN, *devices.values()], [], [], timeout_s)
        for file in readable:
            data = os.read(file, MAX_PACKET_BYTES)
            if file == STDIN:
                if not data:
                    return
                for line in data.decode().splitlines():
                    delay_ms, rate, text = line.split()
                    address = socket.inet_aton(text)
                    delay_s, loss_rates[address] = float(delay_ms) / 1000, float(rate)
                    print(lost_counts.pop(address, 0), flush=True)
                continue
            source, destination = data[12:16], data[16:20]
            losers = [end for end in (source, destination) if random.random() < loss_rates.get(end, 0)]
            lost_counts.update(losers)
            if destination in devices and not losers and len(queue) < MAX_QUEUED_PACKETS:
                queue.append((time.monotonic() + delay_s, devices[destination], data))
        while queue and queue[0][0] <= time.monotonic():
            _, device, packet = queue.popleft()
            os.write(device, packet)


pairs = [argument.split('=') for argument in sys.argv[1:]]
devices_by_address = {socket.inet_aton(address): create_device(name) for name, address in pairs}
print('started', flush=True)
route(devices_by_address)
