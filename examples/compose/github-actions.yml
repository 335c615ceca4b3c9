# Save this as .github/workflows/raftsim.yml in a repository that has a compose file.
# Set the repository variable RAFTSIM_REPOSITORY to the owner/name of your copy of raftsim.
# If that copy is private, also set the secret RAFTSIM_TOKEN to a token that can read it.
name: raftsim

on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

jobs:
  raftsim:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          path: project
      - uses: actions/checkout@v6
        with:
          repository: ${{ vars.RAFTSIM_REPOSITORY || 'RAFTSIM_REPOSITORY/is-not-set' }}
          token: ${{ secrets.RAFTSIM_TOKEN || github.token }}
          path: raftsim
      - uses: actions/setup-go@v6
        with:
          go-version-file: raftsim/go.mod
          cache-dependency-path: raftsim/go.sum
      - run: go -C raftsim install ./cmd/raftsim
      # If your Dockerfile copies a program that is built outside it, build that here.
      - name: The default run
        working-directory: project
        run: raftsim run --compose . --build --reports ../results --junit ../cases.xml
      - name: Random faults
        if: github.event_name != 'schedule'
        working-directory: project
        run: raftsim fuzz --compose . --time 5m --reports ../results --out ../fuzz.jsonl --junit ../fuzz.xml
      # The run number gives each night new seeds, and a repeated job the same ones.
      - name: Nightly campaign
        if: github.event_name == 'schedule'
        working-directory: project
        run: >-
          raftsim fuzz --compose . --seed "${GITHUB_RUN_NUMBER}000000000" --time 1h
          --reports ../results --out ../fuzz.jsonl --junit ../fuzz.xml
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: raftsim-results
          path: |
            results
            cases.xml
            fuzz.xml
            fuzz.jsonl
