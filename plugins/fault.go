package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"
)

// fault is how a phase failed. The words are those of the results on the bus.
type fault string

const (
	faultNoName         fault = "no_name"
	faultNoAddress      fault = "no_address"
	faultBrokenDNS      fault = "broken_dns"
	faultTimeout        fault = "timeout"
	faultStalled        fault = "stalled"
	faultRefused        fault = "refused"
	faultUnreachable    fault = "unreachable"
	faultClosed         fault = "closed"
	faultHungUp         fault = "hung_up"
	faultNoTLS          fault = "no_tls"
	faultExpired        fault = "expired"
	faultWrongName      fault = "wrong_name"
	faultUntrusted      fault = "untrusted"
	faultSelfSigned     fault = "self_signed"
	faultNoIntermediate fault = "no_intermediate"
	faultNoMessage      fault = "no_message"
	faultWrong          fault = "wrong"
)

// nameError is the error for a name without an address.
type nameError struct {
	error
	fault fault // empty if it is unclear whether the name exists
}

// faultOf returns the fault that an error shows, and for faultExpired the end of the certificate.
func faultOf(err error) (fault, expiry) {
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired && invalid.Cert != nil &&
		time.Now().After(invalid.Cert.NotAfter) { // The reason is the same for a certificate that isn't valid yet.
		return faultExpired, expiry{invalid.Cert.NotAfter, placeOf(invalid.Cert, err)}
	}
	var how fault
	switch {
	case is[x509.HostnameError](err):
		how = faultWrongName
	case is[x509.UnknownAuthorityError](err):
		how = distrust(err)
	case timedOut(err), errors.Is(err, syscall.ETIMEDOUT):
		how = faultTimeout
	case errors.Is(err, syscall.ECONNREFUSED):
		how = faultRefused
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH), errors.Is(err, syscall.EHOSTDOWN):
		how = faultUnreachable
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		how = faultClosed
	case !is[*tls.CertificateVerificationError](err) && !is[syscall.Errno](err):
		how = faultWrong
	}
	return how, expiry{}
}

func is[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// aboutTLS reports whether an error is a refused certificate, or the server's refusal of TLS.
func aboutTLS(err error) bool {
	op, network := errors.AsType[*net.OpError](err)
	return is[*tls.CertificateVerificationError](err) || is[tls.AlertError](err) || network && op.Op == "remote error"
}

// attemptEnding returns how an attempt at one address failed. It returns false if the error says nothing about the host.
func attemptEnding(addr netip.Addr, to service, err error) (ending, bool) {
	if isOwn(err) || errors.Is(err, errIncomplete) {
		return ending{}, false
	}
	e := ending{addr: addr, phase: phaseConnect}
	e.fault, _ = faultOf(err)
	switch {
	case e.fault == faultTimeout, e.fault == faultUnreachable:
		return e, !lacksIPv6(addr)
	case to.transport == udpTransport && !is[syscall.Errno](err): // A packet came.
		e.phase, e.fault = phaseAnswer, faultWrong
	case e.fault == faultClosed: // The server had accepted the connection.
		e.phase = phaseAnswer
	case e.fault == faultWrong:
		e.fault = ""
	}
	return e, true
}

// helloReply is what has come of the TLS hello on a connection.
type helloReply = int32

const (
	noHello helloReply = iota
	helloUnanswered
	repliedTLS
	repliedOtherwise
)

// The first bytes of TLS records (RFC 8446, section 5.1).
const (
	recordAlert     = 21
	recordHandshake = 22
	recordMajor     = 3
)

// isHello reports whether data begins with a record of a TLS handshake.
func isHello(p []byte) bool { return len(p) > 1 && p[0] == recordHandshake && p[1] == recordMajor }

// replyIn returns what the first data after a hello is.
func replyIn(p []byte) helloReply {
	knownType := p[0] == recordHandshake || p[0] == recordAlert
	if knownType && (len(p) == 1 || p[1] == recordMajor) {
		return repliedTLS
	}
	return repliedOtherwise
}

// handshakeFault returns the fault of a handshake more exactly than its error can: libraries have the same errors at each step.
func handshakeFault(how fault, reply helloReply) fault {
	switch {
	case reply == repliedOtherwise:
		return faultNoTLS
	case reply == helloUnanswered && how == faultClosed:
		return faultHungUp
	}
	return how
}

// fault returns the first thing that is wrong with a certificate, and for faultExpired its end.
func (f *findings) fault(now time.Time) (fault, expiry) {
	switch {
	case now.After(f.ends):
		return faultExpired, expiry{f.ends, f.place}
	case is[x509.UnknownAuthorityError](f.trust):
		return distrust(f.trust), expiry{}
	case f.name != nil:
		return faultWrongName, expiry{}
	}
	return "", expiry{}
}
