// Package cluster is plumbing for sweeps and hunts on several machines: it holds templates for Slurm, Kubernetes,
// GNU parallel and CI, which docs/sweeps.md describes. The templates need only the command. The Go code here only
// tests them.
package cluster
