package fuzz

import (
	"fmt"
	"strconv"
)

// slurmTask is the prefix of the variables that describe a task of a job array; see sbatch(1).
const slurmTask = "SLURM_ARRAY_TASK_"

// SlurmShard returns the shard of a task of a Slurm job array, and its source as [FindShard] does. Outside an array,
// the source is "". An ID is also ignored if neither a total nor the array's range accompanies it, as in a container.
//
// If total is 0, the shard is the task's position in the array. Otherwise the task's ID is the zero-based index, so
// that an array can repeat some shards of an earlier one.
func SlurmShard(env func(string) string, total uint64) (s Shard, by string, err error) {
	id := env(slurmTask + "ID")
	hasRange := env(slurmTask+"MIN")+env(slurmTask+"MAX")+env(slurmTask+"STEP")+env(slurmTask+"COUNT") != ""
	if id == "" || total == 0 && !hasRange {
		return Shard{0, 1}, "", nil
	}
	r := runner{name: "Slurm", index: slurmTask + "ID"}
	if total == 0 {
		s, err = slurmPosition(env)
	} else {
		s, err = r.shard(env, id, total)
	}
	return s, fmt.Sprintf("%s (%s=%s)", r.name, r.index, id), err
}

func slurmPosition(env func(string) string) (Shard, error) {
	var values [5]uint64
	for i, name := range []string{"ID", "MIN", "MAX", "STEP", "COUNT"} {
		text := env(slurmTask + name)
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return Shard{}, fmt.Errorf("%s%s=%s: want a number from Slurm; pass the variable on, or use --shard",
				slurmTask, name, text)
		}
		values[i] = n
	}
	id, first, last, step, count := values[0], values[1], values[2], max(values[3], 1), values[4]
	// A task cannot see the other IDs of a list such as 0,6,16-32. With a shard for every number from the first to the
	// last, no two tasks share a seed, and merge reports the gaps.
	if first+(count-1)*step != last {
		step = 1
	}
	if id < first || id > last || (id-first)%step != 0 {
		return Shard{}, fmt.Errorf("%sID=%d is not in the range %d-%d:%d; submit a single range, or use --shard",
			slurmTask, id, first, last, step)
	}
	return newShard((id-first)/step, 0, (last-first)/step+1)
}
