name: Release

on: workflow_dispatch

permissions:
  contents: read

concurrency: npm-release

jobs:
  test:
    if: github.ref == 'refs/heads/main'
    uses: ./.github/workflows/ci.yml

  # Installing and building run the code of many dependencies, so this job has nothing to steal.
  pack:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - name: Check that the packages name this repository, as provenance requires
        run: |
          for file in packages/*/package.json; do
            jq -e '.repository.url // "" | contains(env.GITHUB_REPOSITORY)' "$file" ||
              { echo "::error file=$file::Set repository.url. See docs/internals/RELEASING.md."; exit 1; }
          done
      - run: npm run pack
      - uses: actions/upload-artifact@v7
        with:
          name: tarballs
          path: release/*.tgz
          if-no-files-found: error

  # This job has the credentials, so it checks out nothing and treats the tarballs as data.
  publish:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 20
    environment: npm
    permissions:
      contents: write # to create tags
      id-token: write # to sign the provenance statement
    steps:
      - name: Look up npm's default registry
        run: echo "REGISTRY=$(npm config get registry)" >> "$GITHUB_ENV"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          registry-url: ${{ env.REGISTRY }}
          package-manager-cache: false
      - uses: actions/download-artifact@v8
        with:
          name: tarballs
          # In the working directory, a planted .npmrc could redirect the token.
          path: release
      # scripts/release/rehearse.mjs runs this step too.
      - id: publish
        name: Publish the versions that the registry lacks
        run: |
          # Alphabetical order puts each package after those that it depends on.
          for tarball in ./release/*.tgz; do
            # A publishConfig could send the token through a proxy.
            tag=$(tar -xzOf "$tarball" package/package.json |
              jq -er 'select(.publishConfig == null) | "\(.name)@\(.version)" | select(test("^@doyen/[a-z]+@[0-9][0-9a-z.-]+$"))') ||
              { echo "::error::$tarball has a publishConfig, or an unexpected name or version."; exit 1; }
            if [ -z "$(npm view "$tag" version --registry "$REGISTRY" 2>/dev/null)" ]; then
              npm publish "$tarball" --ignore-scripts --access public --registry "$REGISTRY"
            fi
            echo "$tag" >> tags.txt
          done
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: true
      - name: Create the tags that the repository lacks
        run: |
          while read -r tag; do
            gh api --silent "repos/$GITHUB_REPOSITORY/git/ref/tags/$tag" ||
              gh api --silent "repos/$GITHUB_REPOSITORY/git/refs" -f ref="refs/tags/$tag" -f sha="$GITHUB_SHA"
          done < tags.txt
        env:
          GH_TOKEN: ${{ github.token }}
