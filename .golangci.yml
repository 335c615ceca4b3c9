# Applies to new code only; run it with .ci/lint-new. vet and staticcheck cover the whole tree.
version: "2"
run:
  relative-path-mode: wd
  allow-parallel-runners: true
linters:
  default: none
  enable: [errcheck, lll]
  settings:
    lll:
      line-length: 120
    errcheck:
      # Formatted output goes to terminals, or to writers that report their first error when flushed.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
output:
  formats:
    text:
      print-issued-lines: false
