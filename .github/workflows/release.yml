# Publishes a tag that `npm run release` has prepared: docs/internals/testing.md. No credential is stored:
# each job gets a short-lived token, and the jobs that publish install no dependencies.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: node tools/release/release.mjs --check "$GITHUB_REF_NAME"

  build:
    needs: check
    uses: ./.github/workflows/ci.yml

  soak:
    needs: check
    uses: ./.github/workflows/soak.yml

  npm:
    needs: [build, soak]
    runs-on: ubuntu-24.04
    environment: release
    permissions: { id-token: write }
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { name: packages }
      - name: Publish the packages that an earlier attempt has not published
        run: |
          version=${GITHUB_REF_NAME#v}
          for name in @meerkat/client @meerkat/testing meerkat; do
            file=./npm/$(tr / - <<<"${name#@}")-$version.tgz
            integrity=sha512-$(openssl dgst -sha512 -binary "$file" | base64 -w 0)
            if [[ $(npm view "$name@$version" dist.integrity 2>/dev/null) != "$integrity" ]]; then
              npm publish "$file" --provenance
            fi
          done

  image-and-chart:
    needs: [build, soak]
    runs-on: ubuntu-24.04
    environment: release
    permissions: { contents: read, packages: write, id-token: write, attestations: write }
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { pattern: image-*, merge-multiple: true }
      - name: Sign in
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push the image
        id: image
        run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          image=$name:${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            docker load --input "$arch.tar"
            docker tag "meerkat:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create -t "$image" -t "${image%.*}" -t "$name:latest" "$image"-{amd64,arm64}
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq -r .digest)
          printf '%s\n' "name=$name" "digest=$digest" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - name: Push the chart, with the published image as its default
        env:
          IMAGE: ${{ steps.image.outputs.name }}
        run: |
          sed -i "s|repository: meerkat|repository: $IMAGE|" deploy/helm/meerkat/values.yaml
          helm package deploy/helm/meerkat
          helm push meerkat-*.tgz "oci://${IMAGE%/*}/charts"

  downloads:
    needs: [build, soak]
    runs-on: ubuntu-24.04
    environment: release
    permissions: { contents: write, id-token: write, attestations: write }
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { name: packages, path: .build/release }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - name: Collect the files
        run: |
          mkdir downloads
          cp .build/release/{npm,executable,deb}/* downloads
          cd downloads
          sha256sum meerkat* >SHA256SUMS
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with: { subject-checksums: downloads/SHA256SUMS }
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          node tools/release/release.mjs --check "$GITHUB_REF_NAME" >notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md downloads/*

  build-site:
    needs: check
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: npm run docs -- --base "/${GITHUB_REPOSITORY#*/}/"
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with: { name: site, path: .build/site, include-hidden-files: true }

  site:
    needs: [build, soak, build-site]
    runs-on: ubuntu-24.04
    environment: release
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { fetch-depth: 0 }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { name: site, path: .build/site }
      - name: Update the branch gh-pages
        run: |
          git worktree add .build/pages gh-pages || git worktree add --orphan -b gh-pages .build/pages
          node tools/site/update-site.mjs .build/pages
          touch .build/pages/.nojekyll
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
          git -C .build/pages add --all
          git -C .build/pages commit --allow-empty --message "site: $GITHUB_REF_NAME"
          git push origin gh-pages
