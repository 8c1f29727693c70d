package plugins

import (
	"golang.org/x/net/bpf"
	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
)

// Places in an ICMP message, in bytes.
const (
	echoIDAt = 4
	quoteAt  = 8 // In a router's error, the packet that caused it begins here.
)

// filter makes the kernel pass a raw socket only the replies and errors with our id. Otherwise each of hundreds of waiting pings would
// read the packets of all the others, and lose its own when its buffer is full. Only Linux can do that; elsewhere the ping goes on without.
func (e *echo) filter(conn *icmp.PacketConn) {
	if e.to.Is6() {
		_ = conn.IPv6PacketConn().SetBPF(passID(e.id, loadIDv6()))
		return
	}
	_ = conn.IPv4PacketConn().SetBPF(passID(e.id, loadIDv4()))
}

// passID returns a socket filter that passes a packet if load finds the id in it. The kernel drops a packet that is too short for load.
func passID(id int, load []bpf.Instruction) []bpf.RawInstruction {
	program, _ := bpf.Assemble(append(load, // All instructions are valid.
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: uint32(id), SkipFalse: 1},
		bpf.RetConstant{Val: maxDatagram},
		bpf.RetConstant{Val: 0},
	))
	return program
}

// loadIDv4 loads the id of an echo reply, or else of the quoted request. The packet begins with its IP header.
func loadIDv4() []bpf.Instruction {
	return []bpf.Instruction{
		bpf.LoadMemShift{Off: 0}, // X is the length of the IP header.
		bpf.LoadIndirect{Off: 0, Size: 1},
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: uint32(ipv4.ICMPTypeEchoReply), SkipFalse: 2},
		bpf.LoadIndirect{Off: echoIDAt, Size: 2},
		bpf.Jump{Skip: 1},
		bpf.LoadIndirect{Off: quoteAt + ipv4.HeaderLen + echoIDAt, Size: 2}, // Our requests have no IP options.
	}
}

// loadIDv6 does the same for IPv6, where the packet begins with the ICMP message.
func loadIDv6() []bpf.Instruction {
	return []bpf.Instruction{
		bpf.LoadAbsolute{Off: 0, Size: 1},
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: uint32(ipv6.ICMPTypeEchoReply), SkipFalse: 2},
		bpf.LoadAbsolute{Off: echoIDAt, Size: 2},
		bpf.Jump{Skip: 1},
		bpf.LoadAbsolute{Off: quoteAt + ipv6.HeaderLen + echoIDAt, Size: 2},
	}
}
