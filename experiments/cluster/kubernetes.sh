#!/usr/bin/env bash
# A planned sweep or hunt on Kubernetes, with the objects of kubernetes.yaml.
#
#   lightcone plan raft-elections --seeds 10000 --out DIR
#   ./kubernetes.sh DIR OUT [options for kubectl, such as --namespace mine]
#
# Run it again to resume. Before another plan, delete the volume: kubectl delete -f kubernetes.yaml
set -Eeuo pipefail
trap 'exit 2' ERR # the exit code of kubectl would be taken for that of a failed run

(($# >= 2)) || { echo "kubernetes.sh: $# arguments, want a directory with a plan and a directory for results" >&2; exit 2; }
plan=$1
out=$2
shift 2
options=("$@")
template=$(dirname "$0")/kubernetes.yaml
[[ -f $plan/plan.json ]] || { echo "kubernetes.sh: $plan has no plan.json, want a directory that lightcone plan wrote" >&2; exit 2; }

kube() { kubectl ${options[@]+"${options[@]}"} "$@"; }

# run_job starts a Job, and prints Complete or Failed when it has ended. It polls, because kubectl wait would wait for
# only one of the two. It fails if the cluster refuses the Job's pods, since the Job would then wait forever.
run_job() {
	local conditions uid refusal told active refused=0
	kube apply -f "$template" -l "step=$1" >&2 || return
	uid=$(kube get "job/lightcone-$1" -o 'jsonpath={.metadata.uid}') || return
	while conditions=$(kube get "job/lightcone-$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}'); do
		case " $conditions " in
		*" Complete "*) echo Complete; return ;;
		*" Failed "*) echo Failed; return ;;
		esac
		refusal=$(kube get events --field-selector "involvedObject.uid=$uid,reason=FailedCreate" \
			-o 'jsonpath={range .items[*]}{.message}{"\n"}{end}' | tail -n 1) || true # reading events may be forbidden
		# A pod that only exceeds the quota may fit once others have ended.
		if [[ $refusal == *"exceeded quota"* ]]; then
			[[ -n ${told-} ]] || echo "kubernetes.sh: waiting for room: $refusal" >&2
			told=yes
		elif [[ -n $refusal ]]; then
			# An event outlasts a passing error, such as a conflict between two updates of a quota, and the Job tries again.
			active=$(kube get "job/lightcone-$1" -o 'jsonpath={.status.active}') || return
			refused=$((${active:-0} > 0 ? 0 : refused + 1))
			if ((refused > 3)); then
				echo "kubernetes.sh: the cluster refuses the pods of lightcone-$1: $refusal" >&2
				return 1
			fi
		fi
		sleep 10
	done
	return 1
}

# A Job that has ended does not start again when it is applied.
kube delete job lightcone-parts lightcone-merge --ignore-not-found --cascade=foreground

kube apply -f "$template" -l step=files
kube wait --for=condition=Ready --timeout=10m pod/lightcone-files
kube exec lightcone-files -- mkdir -p /data/plan
tar -C "$plan" -cf - . | kube exec -i lightcone-files -- tar -C /data/plan -xof -

ended=$(run_job parts)
if [[ $ended == Failed ]]; then
	kube logs -l job-name=lightcone-parts --prefix --tail=20 >&2 || true
	echo "kubernetes.sh: the Job lightcone-parts failed, so nothing was merged" >&2
	exit 2
fi

# The merge also fails if a run failed, and has then written its results. Its exit code tells the cases apart.
run_job merge >/dev/null
kube logs job/lightcone-merge
code=$(kube get pods -l job-name=lightcone-merge -o 'jsonpath={.items[0].status.containerStatuses[0].state.terminated.exitCode}')
[[ $code == [0134] ]] || { echo "kubernetes.sh: the Job lightcone-merge wrote no results" >&2; exit 2; }
mkdir -p "$out"
kube exec lightcone-files -- tar -C /data/results -cf - . | tar -C "$out" -xof -
exit "$code"
