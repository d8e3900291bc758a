package primarybackup

import "fmt"

// The messages of witnesses.
type (
	// preVote asks whether the receiver has lost its leader too, and support says that it has.
	preVote struct{}
	support struct{ Promised uint64 }

	// campaign asks for a promise to refuse lower ballots. vote is that promise, with the voter's copy of the register.
	campaign struct{ Ballot uint64 }
	vote     struct {
		Ballot   uint64
		Accepted accept
	}

	// accept carries the whole register, and also serves as the heartbeat. accepted says that it is durable.
	accept struct {
		Ballot, Round uint64
		Register      register
	}
	accepted struct{ Ballot, Round uint64 }

	// elected asks a replica to ping at once, since its last ping may have found no leader.
	elected struct{}
)

// after orders accept messages by ballot, and then by round.
func (m accept) after(other accept) bool {
	return m.Ballot > other.Ballot || m.Ballot == other.Ballot && m.Round > other.Round
}

func (preVote) String() string    { return "PreVote" }
func (m support) String() string  { return fmt.Sprintf("Support{promised %d}", m.Promised) }
func (m campaign) String() string { return fmt.Sprintf("Campaign{ballot %d}", m.Ballot) }
func (m vote) String() string {
	return fmt.Sprintf("Vote{ballot %d, %v}", m.Ballot, m.Accepted.Register.View)
}
func (m accept) String() string {
	return fmt.Sprintf("Accept{%d.%d, %v}", m.Ballot, m.Round, m.Register.View)
}
func (m accepted) String() string { return fmt.Sprintf("Accepted{%d.%d}", m.Ballot, m.Round) }
func (elected) String() string    { return "Elected" }
