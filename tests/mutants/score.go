package main

import (
	_ "embed"
	"errors"
	"fmt"
	"strings"
)

// harmless has a line for each known survivor that changes no behaviour: its id, its place and the reason.
//
//go:embed harmless.txt
var harmless string

// score counts what became of the breaks.
type score struct{ caught, harmless, unexplained int }

func (s *score) tried() int { return s.caught + s.harmless + s.unexplained }

func (s *score) add(other score) {
	s.caught += other.caught
	s.harmless += other.harmless
	s.unexplained += other.unexplained
}

func (s *score) String() string {
	return fmt.Sprintf("the tests caught %d of %d breaks; %d harmless and %d other ones survived", s.caught, s.tried(), s.harmless, s.unexplained)
}

// count also prints each survivor.
func (s *score) count(m mutant, caught bool) {
	switch {
	case caught:
		s.caught++
	case strings.Contains(harmless, "\n"+m.id+" "):
		s.harmless++
		fmt.Println("harmless", m)
	default:
		s.unexplained++
		fmt.Println("SURVIVED", m)
	}
}

func (s *score) err() error {
	switch {
	case s.tried() == 0:
		return errors.New("no break was found: run this in the project's root, and check -only")
	case s.unexplained > 0:
		return errors.New("give each survivor a test, or a line in tests/mutants/harmless.txt if it changes no behaviour")
	}
	return nil
}
