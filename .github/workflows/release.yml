# Publishes the archives, the image and the site of a tag. docs/internals/release.md describes it.
# The jobs that build can only read. The jobs that publish run no code of the repository or of its
# dependencies, and begin when all three builds have succeeded.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

# The site has one version, so two tags must not publish at once.
concurrency: release

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Compare the tag with Cargo.toml
        run: |
          version="$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)"
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::unknown tag $GITHUB_REF_NAME: expected v$version"
            exit 1
          fi

  archives:
    needs: version
    runs-on: ubuntu-24.04
    # The base of deploy/container/Containerfile. A program needs the glibc that it was built with,
    # and that of the runner is newer.
    container: docker.io/library/rust:1.100.1-bookworm
    timeout-minutes: 180
    permissions:
      contents: read
    env:
      # For rust-toolchain.toml, rustup would download the latest stable compiler.
      RUSTUP_TOOLCHAIN: 1.100.1
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update && apt-get install --yes --no-install-recommends python3
      - run: make release
      - uses: actions/upload-artifact@v7
        with:
          name: archives
          path: target/dist
          if-no-files-found: error

  image:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The label connects the published package with this repository.
      - run: make image IMAGE_FLAGS="--label org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: docker run --rm acquaint:local --version
      - run: docker save --output image.tar acquaint:local
      - uses: actions/upload-artifact@v7
        with:
          name: image
          path: image.tar
          if-no-files-found: error

  site:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # For mdBook.
      - uses: mamba-org/setup-micromamba@v2
      - run: make site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/site
          # The default of one day would leave little time to repeat a failed job.
          retention-days: 14

  publish-archives:
    needs: [archives, image, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: archives
          path: dist
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd dist/acquaint-*/
          sha256sum --check SHA256SUMS
          changes="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md"
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Acquaint ${GITHUB_REF_NAME#v}" --notes "See the [changelog]($changes)."

  publish-image:
    needs: [archives, image, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: image
      - name: Push the image
        env:
          TOKEN: ${{ github.token }}
        # The name of an image has no capital letters. Its tag is the `appVersion` of the chart.
        run: |
          name="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker load --input image.tar
          docker tag acquaint:local "$name"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$name"

  publish-site:
    needs: [archives, image, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
