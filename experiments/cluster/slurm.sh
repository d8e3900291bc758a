#!/usr/bin/env bash
# A planned sweep or hunt as a Slurm job array, and a job that merges its parts when all of them have succeeded.
#
#   lightcone plan raft-elections --seeds 10000 --out DIR     DIR is on a file system that all nodes share
#     or: lightcone plan ./store --hunt --run TestStore --runs 100000 --out DIR
#   ./slurm.sh DIR PARTS OUT [options for sbatch, such as --time=2:00:00 --cpus-per-task=8]
#
# The options apply to both jobs, so that the merge has the same account, partition and limits.
# The merge writes its output to DIR/merge.log, and fails if a run failed.
# It prints the two jobs. When a part was killed or ran out of time, run it again: parts that are done are left as they
# are, and the others go on where they stopped.
set -euo pipefail

(($# >= 3)) || { echo "slurm.sh: $# arguments, want a directory with a plan, a number of parts and a directory for results" >&2; exit 2; }
plan=$(realpath "$1") parts=$2 out=$(realpath -m "$3")
shift 3
lightcone=$(command -v "${LIGHTCONE:-lightcone}") || { echo "slurm.sh: no ${LIGHTCONE:-lightcone}: put it on PATH, or set LIGHTCONE" >&2; exit 2; }
[[ $parts =~ ^[1-9][0-9]*$ ]] || { echo "slurm.sh: number of parts is $parts, want 1 or more" >&2; exit 2; }

# sbatch runs these lines with sh, which may not know the form $'...' that printf %q writes.
quoted() { printf "'%s'" "${1//\'/\'\\\'\'}"; }
part=$(printf '%s run %s --workers "${SLURM_CPUS_PER_TASK:-1}" --shard "$SLURM_ARRAY_TASK_ID/%d"' "$(quoted "$lightcone")" "$(quoted "$plan")" "$parts")
array=$(sbatch --parsable --job-name=lightcone --array="0-$((parts - 1))" --output="$plan/part-%a.log" "$@" --wrap "$part")
cluster=() # sbatch answers id;cluster where there are several: the merge has to wait on the same one
[[ $array != *';'* ]] || cluster=(--clusters="${array#*;}")
array=${array%%;*}
echo "parts: job $array"
options=() # the user's, but for --array (such as --array=0-99%10): there is one merge
while (($#)); do
	case $1 in
	-a | --array) shift ;;
	-a?* | --array=*) ;;
	*) options+=("$1") ;;
	esac
	shift
done
merge="$(quoted "$lightcone") merge $(quoted "$plan") --out $(quoted "$out")"
merging=$(sbatch --parsable --job-name=lightcone-merge --output="$plan/merge.log" "${options[@]}" "${cluster[@]}" --dependency="afterok:$array" --kill-on-invalid-dep=yes --wrap "$merge")
echo "merge: job ${merging%%;*}"
