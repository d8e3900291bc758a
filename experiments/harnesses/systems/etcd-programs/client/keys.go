package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// Each prefix has -keys keys. The linearizability check knows only operations on one key, so it has keys of its own.
const (
	registers = "k"
	batched   = "t" // for transactions and deletions of ranges
	leased    = "l"
)

var prefixes = []string{registers, leased, batched}

func keyName(i int) string { return fmt.Sprint(registers, i) }

func randomKey(prefix string) string { return fmt.Sprint(prefix, rand.IntN(*keys)) }

func allKeys() (all []string) {
	for _, prefix := range prefixes {
		for i := range *keys {
			all = append(all, fmt.Sprint(prefix, i))
		}
	}
	return all
}

// keysIn returns the workload's keys in a range. An empty end stands for a single key, as in etcd's API.
func keysIn(first, end []byte) []string {
	if len(end) == 0 {
		return []string{string(first)}
	}
	return slices.DeleteFunc(allKeys(), func(key string) bool { return key < string(first) || key >= string(end) })
}

// The range of all keys that are read or watched.
const firstKey, endKey = "a", "z"

// unwatched is a key outside that range.
const unwatched = "~"

// randomRange returns one key, the keys with one prefix, or all keys.
func randomRange() (first, end string) {
	prefix := pick(prefixes...)
	switch rand.IntN(4) {
	case 0:
		return randomKey(prefix), ""
	case 1:
		return prefix, prefix + "~"
	}
	return firstKey, endKey
}

func pick[T any](options ...T) T { return options[rand.IntN(len(options))] }
