# Publishes the students' edition of the course site on GitHub Pages. lectures/README.md says how to turn it on.
name: Lectures

on:
  push:
    branches: [main]
  schedule:
    - cron: "10 0 * * *" # chapters and answers appear on their days
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

concurrency: pages

jobs:
  publish:
    # Every fork has this file too, and publishes nothing unless its owner says so.
    if: vars.PUBLISH_LECTURES == 'true'
    runs-on: ubuntu-latest
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: npm ci
      - id: pages
        uses: actions/configure-pages@v5
      - run: >-
          npx lockstep lectures build --edition students --editor "$EDITOR_TESTS" --url "$SITE_URL" --out .lockstep/site
        env:
          EDITOR_TESTS: ${{ vars.SITE_EDITOR || 'all-tests' }}
          SITE_URL: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: .lockstep/site
      - id: deploy
        uses: actions/deploy-pages@v4
