# Builds the speaker's image: docker build -t herald .
#
# BASE is only the build environment, and has to be Debian 12. The image has no base; docs/image.md says what is in it.
ARG BASE=debian:12

FROM $BASE AS tools
WORKDIR /herald
COPY bin/.setup bin/
RUN bash -c 'source bin/.setup && need_image_tools'

# bin/demo and bin/test run in this stage on machines that lack their tools.
FROM tools AS source
COPY . .

FROM source AS build
# bin/image passes its arguments here. To build the last stage for another architecture, use --platform instead.
ARG IMAGE_OPTIONS=
RUN bin/image --untried $IMAGE_OPTIONS

# bin/image copies this file out.
FROM build AS archives
RUN tar --ignore-failed-read -cf /built.tar cluster-bootstrap/target/*.tar target/manifests \
    commands/target/herald.jar commands/target/lib commands/target/bom.json

# The last stage is labelled with the engine's platform, whatever its files are built for.
FROM build AS checked
RUN bash -c 'source bin/.images && [ "$(architecture_of "$ARCHIVES/herald-image.tar")" = "$(own_architecture)" ]' || \
    { echo "IMAGE_OPTIONS names another architecture; use --platform, or run bin/image --arch" >&2; exit 64; }

# The same layers and settings as in the image profile of commands/pom.xml.
FROM scratch
COPY --from=checked /herald/commands/target/image/system /
COPY --from=checked /herald/commands/target/image/libraries /
COPY --from=checked /herald/commands/target/image/program /
WORKDIR /app
ENV MALLOC_ARENA_MAX=1
EXPOSE 7946/tcp 7946/udp 8558/tcp
ENTRYPOINT ["/opt/java/bin/java", "@flags", "-XX:SharedArchiveFile=herald.jsa", "-jar", "herald.jar"]
CMD ["speaker"]
