package kafka

// In every message between brokers, Epoch is the sender's current leader epoch.

// Record is an entry in the log. The epoch in which it was written and its offset identify it. Offsets start at 0.
type Record struct{ Epoch, Offset int }

// Heartbeat keeps a broker's session with the controller alive.
type Heartbeat struct{ Incarnation int }

// Assign tells a broker the partition's state. It stands for Kafka's LeaderAndIsr request.
type Assign struct {
	Partition
	Incarnation int // the receiver's incarnation; a later incarnation ignores the message
}

// AlterISR asks the controller to store a new ISR, provided that Version is still current.
type AlterISR Partition

// Fetch asks the leader for the records from Offset on, and acknowledges all earlier records.
type Fetch struct{ Epoch, Offset int }

// Fetched is the response to Fetch.
type Fetched struct {
	Epoch   int
	Offset  int // as in the request
	HW      int // the leader's high watermark
	Records []Record
}

// AskEnd asks where epoch Of ends in the leader's log. It stands for Kafka's OffsetForLeaderEpoch request.
type AskEnd struct{ Epoch, Of int }

// End is the response to AskEnd.
type End struct {
	Epoch  int
	Of     int // as in the request
	Found  int // the latest epoch in the leader's log that is at most Of
	Offset int // the offset after the last record of epoch Found
}
