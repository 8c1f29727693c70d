package guard_test

import "testing"

func TestRevokedCredentialsWouldBeValidAgain(t *testing.T) {
	t.Parallel()
	team := files{"alert.d/ann@example.com": ""}
	march := team.with(files{"revoked.d/operator.bob": "before: 2026-03-01T00:00:00Z"})
	april := team.with(files{"revoked.d/operator.bob": "before: 2026-04-01T00:00:00Z"})
	wantDamage(t, march, team, "revocation: revoked credentials of operator bob")
	wantDamage(t, april, march, "revocation")
	wantDamage(t, march, april)
	wantDamage(t, march, march)
	wantDamage(t, team, march)
}
