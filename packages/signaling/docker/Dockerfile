# This can be built once @doyen/signaling is published on npm.
FROM node:26-alpine
# npm installs the @doyen/core peer dependency automatically. redis is only needed for REDIS_URL.
RUN npm install --global @doyen/signaling@0.6.0 redis@6
USER node
ENV HOST=0.0.0.0
EXPOSE 8787
HEALTHCHECK CMD ["wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8787/healthz"]
CMD ["doyen-signaling"]
