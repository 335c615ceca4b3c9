# Debian 12 with Go, for .ci/run all. That script installs the other programs.
FROM golang:1.27-bookworm
# Debian's own Docker client is too old for a current Docker Engine.
COPY --from=docker:cli /usr/local/bin/docker /usr/local/bin/
COPY --from=docker:cli /usr/local/libexec/docker/cli-plugins /usr/local/libexec/docker/cli-plugins
# The checkout belongs to the runner's user.
RUN git config --system safe.directory '*'
