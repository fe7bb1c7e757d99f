# Builds the speaker's image: docker build -t herald .
#
# BASE is only the build environment, and has to be Debian 12. The resulting image has no base image; docs/image.md lists
# its contents.
ARG BASE=debian:12

FROM $BASE AS tools
WORKDIR /herald
COPY bin/.setup bin/
RUN bash -c 'source bin/.setup && need_image_tools'

# bin/demo and bin/test run in a container of this stage if the machine lacks the tools that they need.
FROM tools AS source
COPY . .

FROM source AS build
# bin/image passes its arguments in IMAGE_OPTIONS. To build the last stage for another architecture, use --platform instead.
ARG IMAGE_OPTIONS=
RUN bin/image --untried $IMAGE_OPTIONS

# This stage packs the build's results into /built.tar, which bin/image copies from the container to the checkout.
FROM build AS archives
RUN tar --ignore-failed-read -cf /built.tar image/target/*.tar target/manifests \
    commands/target/herald.jar commands/target/lib commands/target/bom.json

# This stage fails if the files were built for another architecture than the container engine's platform, because the engine
# labels the final image with its platform regardless of the contents.
FROM build AS checked
RUN bash -c 'source bin/.images && [ "$(architecture_of "$ARCHIVES/herald-image.tar")" = "$(own_architecture)" ]' || \
    { echo "IMAGE_OPTIONS names another architecture; use --platform, or run bin/image --arch" >&2; exit 64; }

# The final image must have the same layers and settings as the one that the profile "image" in image/pom.xml builds.
FROM scratch
COPY --from=checked /herald/image/target/jvm/system /
COPY --from=checked /herald/image/target/jvm/libraries /
COPY --from=checked /herald/image/target/jvm/program /
WORKDIR /app
ENV MALLOC_ARENA_MAX=1
EXPOSE 7946/tcp 7946/udp 8558/tcp
ENTRYPOINT ["/opt/java/bin/java", "@flags", "-XX:SharedArchiveFile=herald.jsa", "-jar", "herald.jar"]
CMD ["speaker"]
