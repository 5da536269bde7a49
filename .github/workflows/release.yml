name: Release

on: workflow_dispatch

permissions:
  contents: read

concurrency: npm-release

jobs:
  test:
    if: github.ref == 'refs/heads/main'
    uses: ./.github/workflows/ci.yml

  publish:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 20
    environment: npm
    permissions:
      contents: write # to push tags
      id-token: write # to sign the provenance statement
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - name: Look up npm's default registry
        run: echo "REGISTRY=$(npm config get registry)" >> "$GITHUB_ENV"
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          registry-url: ${{ env.REGISTRY }}
          package-manager-cache: false
      - name: Check that the packages name this repository, as provenance requires
        run: |
          for file in packages/*/package.json; do
            jq -e '.repository.url // "" | contains(env.GITHUB_REPOSITORY)' "$file" ||
              { echo "::error file=$file::Set repository.url. See CONTRIBUTING.md."; exit 1; }
          done
      - name: Set the author of the tags
        run: |
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
      - run: npm run release -- --registry "$REGISTRY"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: true
      - run: git push origin --tags
