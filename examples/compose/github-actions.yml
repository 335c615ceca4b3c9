# Save this as .github/workflows/raftsim.yml in a repository that has a compose file.
# Set the repository variable RAFTSIM_REPOSITORY to the owner/name of your copy of raftsim.
name: raftsim

on: [push, pull_request]

permissions:
  contents: read

jobs:
  raftsim:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          path: project
      - uses: actions/checkout@v4
        with:
          repository: ${{ vars.RAFTSIM_REPOSITORY || 'RAFTSIM_REPOSITORY/is-not-set' }}
          path: raftsim
      - uses: actions/setup-go@v5
        with:
          go-version-file: raftsim/go.mod
          cache-dependency-path: raftsim/go.sum
      - run: go -C raftsim install ./cmd/raftsim
      # If your Dockerfile copies a program that is built outside it, build that here.
      - name: The five cases
        working-directory: project
        run: raftsim run --compose . --build --reports ../results --junit ../cases.xml
      - name: Random faults
        working-directory: project
        run: raftsim fuzz --compose . --time 5m --reports ../results --out ../fuzz.jsonl --junit ../fuzz.xml
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: raftsim-results
          path: |
            results
            cases.xml
            fuzz.xml
            fuzz.jsonl
