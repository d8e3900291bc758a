// Package hardware models a node's disk and processor from a scenario's settings, and reports how busy the processors
// were.
package hardware
