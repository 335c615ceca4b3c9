# raftsim alone, for k8s-job.yml. `make raftsim-image` builds the static binary, so no base image is pulled.
#
# To fuzz your own images, add your compose file and `docker save` archive to /project; see docs/many-machines.md.
FROM scratch
COPY bin/image/raftsim /raftsim
# Images are unpacked into the cache. A new volume inherits the owner of the directory it is mounted on.
COPY --chown=65532:65532 bin/image/tmp /tmp
COPY --chown=65532:65532 bin/image/tmp /results
USER 65532:65532
ENV HOME=/tmp
WORKDIR /project
ENTRYPOINT ["/raftsim"]
