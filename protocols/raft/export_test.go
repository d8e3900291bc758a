package raft

// HeartbeatTimeout is the tag of a leader's heartbeat timer.
const HeartbeatTimeout = heartbeatTimeout
