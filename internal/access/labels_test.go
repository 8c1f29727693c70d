package access

import "testing"

func TestSilenceByLabelStaysWithinHosts(t *testing.T) {
	t.Parallel()
	const all = "*/*{team=db}"
	free := Person{Name: "ann", Role: Operator}
	one := Person{Name: "bob", Role: Operator, Hosts: []string{"db*"}}
	two := Person{Name: "cat", Role: Operator, Hosts: []string{"db*", "@web"}}
	for _, c := range []struct {
		who           Person
		pattern, want string
		may           bool
	}{
		{free, all, all, true},
		{one, all, "db*/*{team=db}", true},
		{two, all, "*/*{team=db,@hosts=db*|@web}", true},
		{one, "db1/*{team=db}", "db1/*{team=db}", true},
		{one, "web1/*{team=db}", "web1/*{team=db}", false},
		{one, "*/*{team=db,@hosts=db*|@web}", "*/*{team=db,@hosts=db*|@web}", false},
		{one, "*", "*", false},
		{Person{Name: "dan", Role: Viewer}, all, all, false},
	} {
		if got := c.who.Narrowed(c.pattern); got != c.want || (c.who.MaySilence(got, "") == nil) != c.may {
			t.Errorf("%s asks for %s, and gets %s: %v", c.who.Name, c.pattern, got, c.who.MaySilence(got, ""))
		}
	}
	if two.MaySilence(all, "") == nil {
		t.Error("cat may remove a silence of all hosts")
	}
}
