# Publishes a release for each tag such as v0.1.0. `npm run release` builds the files; this workflow only signs and uploads them.
name: Release
on:
  push:
    tags: ["v*.*.*"]

permissions: {}

jobs:
  release:
    runs-on: ubuntu-24.04
    permissions:
      contents: write # creates the release
      id-token: write # identifies this workflow to npm and to GitHub's signing service
      attestations: write # stores the provenance
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - uses: mamba-org/setup-micromamba@v2 # installs the libraries of the container image
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      - run: PATH="$RUNNER_TEMP/bin:$PATH" npm run release
      - run: sudo env "PATH=$RUNNER_TEMP/bin:$PATH" npm run test:release
      - uses: actions/attest-build-provenance@v2
        with:
          subject-checksums: dist/release/SHA256SUMS
      - name: Create the release
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/release/*
        env:
          GH_TOKEN: ${{ github.token }}
      # npm must know this workflow as a trusted publisher of the package. It then needs no token, and adds the provenance.
      - run: npm publish --access public ./dist/release/fairway-[0-9]*.tgz
      - name: Move the major version tag, such as v0, to this release
        if: ${{ !contains(github.ref_name, '-') }}
        run: |
          major=${GITHUB_REF_NAME%%.*}
          gh api --method PATCH "repos/$GITHUB_REPOSITORY/git/refs/tags/$major" -f sha="$(git rev-parse HEAD)" -F force=true ||
            gh api "repos/$GITHUB_REPOSITORY/git/refs" -f ref="refs/tags/$major" -f sha="$(git rev-parse HEAD)"
        env:
          GH_TOKEN: ${{ github.token }}
