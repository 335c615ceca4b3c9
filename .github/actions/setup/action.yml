name: Set up Go
description: Installs Go, and restores the builds of the same job at an earlier commit.

inputs:
  job:
    description: A name that keeps this job's builds apart from those of the other jobs.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        cache: false # it would save the build cache only when go.sum changes
    - uses: actions/cache@v5
      with:
        path: |
          ~/go/pkg/mod
          ~/.cache/go-build
          ~/.cache/raftsim
          ~/.cache/raftsim-tools
        key: builds-${{ inputs.job }}-${{ github.sha }}
        restore-keys: builds-${{ inputs.job }}-
