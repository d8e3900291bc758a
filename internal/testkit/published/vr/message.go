package vr

// In every message, View is a view number and Commit is the sender's commit number.

// Op is a client's operation. The view in which it was requested and its op number N identify it. N starts at 1.
type Op struct{ View, N int }

// Prepare asks a backup to append an operation to its log.
type Prepare struct {
	View, Commit int
	Op           Op
}

// PrepareOK tells the primary that a backup has all operations up to op number N.
type PrepareOK struct{ View, N int }

// Commit is the heartbeat of a primary that has committed its whole log.
type Commit struct{ View, Commit int }

// StartViewChange announces that the sender has left all views before View.
type StartViewChange struct{ View int }

// DoViewChange gives a replica's log to the primary of a new view.
type DoViewChange struct {
	View   int
	Normal int // the latest view in which the sender's status was normal
	Commit int
	Log    []Op
}

// StartView gives the log of a new view to the backups.
type StartView struct {
	View, Commit int
	Log          []Op
}

// Recovery asks for the current state after a restart. Nonce is the sender's incarnation.
type Recovery struct{ Nonce int }

// RecoveryResponse is the response to Recovery. Only a primary sets Commit and Log.
type RecoveryResponse struct {
	View, Nonce, Commit int
	Log                 []Op
}

// GetState asks for the operations that follow op number After.
type GetState struct{ View, After int }

// NewState is the response to GetState. Log holds the operations that follow op number After.
type NewState struct {
	View, After, Commit int
	Log                 []Op
}
