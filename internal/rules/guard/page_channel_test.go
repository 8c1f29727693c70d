package guard_test

import "testing"

// A channel for customers would become an operator without its page, or without the team's own file.
func TestAPageChannelWouldGetEverything(t *testing.T) {
	t.Parallel()
	team := files{"alert.d/ann@example.com": ""}
	channel := files{"alert.d/slack/customers": "url: https://hooks.example.com/x"}
	page := files{"status.d/shop/page": "components: {Phone: []}\nrecipients: [slack/customers]"}
	all := team.with(channel).with(page)
	wantDamage(t, all, team.with(channel), "page_channel")
	wantDamage(t, all, channel.with(page), "page_channel")
	wantDamage(t, all, team)
	wantDamage(t, team, all)
}
