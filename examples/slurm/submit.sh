#!/usr/bin/env bash
# Submits a fuzz campaign to Slurm: a job array, and a merge that waits for it. See docs/many-machines.md.
set -euo pipefail

usage() {
  cat >&2 <<END
usage: $0 DIRECTORY SHARDS FUZZ-ARGUMENTS...
example: $0 results 16 --count 100000

The arguments must include --count or --time. RAFTSIM names the program (default: raftsim).
END
  exit 2
}

submit() {
  [[ $# -ge 3 && $2 =~ ^[1-9][0-9]*$ ]] || usage
  local dir=${1%/} shards=$2 program known="" bounded=false previous="" argument i array merge
  shift 2
  for argument; do
    case $argument in
      --count | --count=* | --time | --time=*) bounded=true ;;
      --known=*) known=${argument#*=} ;;
    esac
    if [[ $previous == --known ]]; then known=$argument; fi
    previous=$argument
  done
  $bounded || usage
  if ! program=$(command -v "${RAFTSIM:-raftsim}"); then
    echo "cannot find ${RAFTSIM:-raftsim}; set RAFTSIM to its path" >&2
    exit 2
  fi

  # A second submission would reset the marks and the report. The jobs' name identifies the directory.
  mkdir -p "$dir"
  local name active logs=${dir//%/%%}
  name=raftsim-$(realpath "$dir" | cksum | cut -d' ' -f1)
  active=$(squeue --noheader --name="$name" --format=%i)
  if [[ -n $active ]]; then
    echo "a campaign is still using $dir; wait for it, or run: scancel --name=$name" >&2
    exit 2
  fi

  # Without these marks, the results of an earlier submission would hide a task that fails to start.
  rm -f "$dir"/part-*.pending
  for ((i = 0; i < shards; i++)); do : >"$dir/part-$i.pending"; done
  : >"$dir/report.txt"

  array=$(sbatch --parsable --job-name="$name" --array="0-$((shards - 1))" --requeue \
    --output="$logs/part-%a.log" --open-mode=append "$0" --task "$program" "$dir" --shard-total="$shards" "$@")
  array=${array%;*} # a cluster's name may follow
  # A task that finds a failure exits with 1, so afterok would never start the merge.
  merge=$(sbatch --parsable --job-name="$name" --dependency="afterany:$array" \
    --output="$logs/report.txt" --open-mode=truncate "$0" --merge "$program" "$dir" ${known:+"--known=$known"})
  echo "job $array fuzzes, and then job ${merge%;*} writes $dir/report.txt"
}

task() {
  local part=$2/part-$SLURM_ARRAY_TASK_ID code=0
  trap : TERM HUP # Slurm also signals raftsim, which needs a moment to save its results
  GOMAXPROCS=$SLURM_CPUS_ON_NODE RAFTSIM_RESULT_CACHE=off "$1" fuzz --resume="$part.jsonl" "${@:3}" || code=$?
  case $code in
    0 | 1 | 3) rm -f "$part.pending" ;;
  esac
  exit $code
}

merge() {
  local code=0 mark
  # A later merge would take an empty .jsonl file for a damaged shard.
  "$1" merge "$2" --out="$2/findings.ndjson" "${@:3}" || code=$?
  shopt -s nullglob
  for mark in "$2"/part-*.pending; do
    echo "INCOMPLETE: a task did not finish; see ${mark%.pending}.log"
    if ((code == 0)); then code=5; fi
  done
  exit $code
}

case ${1:-} in
  --task) task "${@:2}" ;;
  --merge) merge "${@:2}" ;;
  *) submit "$@" ;;
esac
