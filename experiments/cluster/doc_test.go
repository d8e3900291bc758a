// Package cluster holds templates that run sweeps and hunts on several machines, with Slurm, Kubernetes, GNU parallel
// or CI. docs/howto/use-many-machines.md describes them. The templates need only the command. The Go code here only tests them.
package cluster
