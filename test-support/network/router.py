"""Routes IPv4 packets between TUN devices, with latency and loss. See network.mjs.

Usage: router.py DEVICE=ADDRESS...

Each line on stdin sets the conditions: "ONE_WAY_MS LOSS_RATE LOSSY_ADDRESS". The router prints a line
when it has started and after each change, and exits when stdin closes.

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
    delay_s, loss_rate, lossy_address = 0, 0, None
    queue = collections.deque()
    while True:
        timeout_s = max(0, queue[0][0] - time.monotonic()) if queue else None
        readable, _, _ = select.select([STDIN, *devices.values()], [], [], timeout_s)
        for file in readable:
            data = os.read(file, MAX_PACKET_BYTES)
            if file == STDIN:
                if not data:
                    return
                delay_ms, rate, address = data.decode().split()
                delay_s, loss_rate = float(delay_ms) / 1000, float(rate)
                lossy_address = socket.inet_aton(address)
                print('changed', flush=True)
                continue
            source, destination = data[12:16], data[16:20]
            is_lost = lossy_address in (source, destination) and random.random() < loss_rate
            if destination in devices and not is_lost and len(queue) < MAX_QUEUED_PACKETS:
                queue.append((time.monotonic() + delay_s, devices[destination], data))
        while queue and queue[0][0] <= time.monotonic():
            _, device, packet = queue.popleft()
            os.write(device, packet)


pairs = [argument.split('=') for argument in sys.argv[1:]]
devices_by_address = {socket.inet_aton(address): create_device(name) for name, address in pairs}
print('started', flush=True)
route(devices_by_address)
