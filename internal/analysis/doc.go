// Package analysis groups the packages that measure a run and say what it means: its outages, its leading metrics, its notes,
// and whether it meets a goal. Code belongs here if both the command and package experiments need the same answer.
package analysis
