// Package backtest answers what a change of the configuration would have done in the last weeks. It is pure.
//
//	History ─► services/mailer/backtester, with the files in force ─► Run ─┐
//	        └► services/mailer/backtester, with the new files ──────► Run ─┴─► Compare ─► Report
//
// It has no rule about who is notified. The runs come from the code that decides real notifications, and this package only compares them.
// Users know all this as --since, and the manual and the JSON answers call it a trial. In the code, a trial is only a test notification.
//
// Silences and swaps stay as they were. Alerts that are no longer stored are missing, and so are the outages of checks that were removed or
// renamed. A rota whose turns are all still to come is tried as if they had begun.
package backtest

import "time"

// Longest is how far back a history may reach. Swaps and absences are kept no longer.
const Longest = 35 * 24 * time.Hour
