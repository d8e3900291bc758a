package untimed

// moveInRounds makes every move from a stored state, in any of the restricted orders.
func (s *search) moveInRounds(st *state) {
	if len(st.net) == 0 {
		for _, l := range st.nodes {
			s.fireTimers(st, l)
			s.crash(st, l, 0)
		}
		return
	}

	receiver := st.net[0].node
	switch {
	case s.Order != Quorums:
		s.deliver(st, 0)
	case has(st.excluded, receiver):
		s.lose(st, 0, 0, noCounter)
		return
	default:
		s.chooseQuorum(st)
	}
	if !s.FIFO {
		s.lose(st, 0, 1, noCounter)
	} else if st.spent.get(lossCounter) < s.Losses {
		s.lose(st, 0, 1, lossCounter)
	}
}

// chooseQuorum includes the receiver of the next message in the round, or leaves it out, or ends the round.
func (s *search) chooseQuorum(from *state) {
	receiver := from.net[0].node
	st := s.push(from)
	defer s.pop()

	st.included |= 1 << receiver
	s.deliver(st, 0)

	if !has(from.included, receiver) {
		st.included = from.included
		st.excluded |= 1 << receiver
		s.lose(st, 0, 0, noCounter)
	}

	st.net = st.net[:0]
	s.settle(st, 0)
}

// visitInRounds visits a state, after the moves that offer no choice.
func (s *search) visitInRounds(st *state) {
	if len(st.net) == 0 {
		st.included = 0
		st.excluded = 0
		s.visit(st)
		return
	}
	m := st.net[0]
	isLost := has(st.excluded, m.node)
	if !isLost && !s.entry(st.nodes[m.node], m).isInert() {
		s.visit(st)
		return
	}
	// To deliver an inert message is the same as to lose it.
	s.visitInRounds(s.begin(st, move{input: m, counter: noCounter}, step{input: m, isLost: isLost}))
	s.end()
}
