// Package analysis groups the packages that say what a finished run means: its outages, its leading metrics, its notes, and
// whether it meets a goal. Code belongs here if both the command and package experiments need the same answer.
//
// They may import sim, models, internal/sweep/runs, the packages declare, kv and meter of protocols, and the groups setup and
// text. The engine, the models and the protocols must not import them.
package analysis
