# Two signaling servers that share their rooms through Redis, at wss://DOMAIN/v1, and a TURN server.
# Put these in a file named .env, and run `docker compose up --detach` on a Linux machine:
#
#   DOMAIN=signaling.example
#   ORIGINS=https://app.example
#   TURN_SECRET=<the output of `openssl rand -hex 32`>
#   PUBLIC_IP=203.0.113.7
#   LOCAL_IP=10.0.0.5
#
# LOCAL_IP is the address that `ip address` shows. On most cloud VMs it is private, and elsewhere it equals PUBLIC_IP.
services:
  proxy:
    image: caddy:2-alpine
    ports: ["80:80", "443:443"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "certificates:/data"]
    environment:
      DOMAIN: ${DOMAIN:?name of this machine}
    restart: always
  signaling-1: &signaling
    build: .
    environment:
      ORIGINS: ${ORIGINS:?pages that may connect}
      TRUST_PROXY: "1"
      TURN: ${DOMAIN}
      TURN_SECRET: ${TURN_SECRET:?random secret shared with coturn}
      REDIS_URL: redis://redis
      METRICS_HOST: 0.0.0.0
      METRICS_PORT: "9100"
    restart: always
  signaling-2: *signaling
  redis:
    image: redis:8-alpine
    restart: always
  turn:
    image: coturn/coturn:4-alpine
    # Docker is slow to publish thousands of relay ports.
    network_mode: host
    volumes: ["./turnserver.conf:/etc/coturn/turnserver.conf:ro"]
    command:
      - --static-auth-secret=${TURN_SECRET}
      - --external-ip=${PUBLIC_IP:?public IPv4 address of this machine}/${LOCAL_IP}
      - --allowed-peer-ip=${LOCAL_IP:?IPv4 address of its network interface}
    restart: always
volumes:
  certificates:
