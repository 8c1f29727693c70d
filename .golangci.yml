# The linters that pay: each of these finds mistakes, or keeps a rule of the house at the line where it is broken.
# tests/arch keeps the same import rules for the tree as a whole.
version: "2"

run:
  timeout: 15m
  build-tags: [acme, alertmanager, bench, browser, cluster, compose, deb, elections, helm, install, metrics, mta, netns, plugins, setup, upgrade, years]

formatters:
  enable: [gofumpt, gci] # gci orders imports as goimports does, but doesn't start Go for every file
  settings:
    gci:
      sections: [standard, default, prefix(github.com/dmonitor/dmonitor)]

linters:
  default: none
  enable:
    - asciicheck
    - bidichk
    - bodyclose
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - forbidigo
    - gocheckcompilerdirectives
    - gochecknoinits
    - govet
    - ineffassign
    - makezero
    - misspell
    - modernize
    - nilerr
    - nolintlint
    - revive
    - rowserrcheck
    - staticcheck
    - testifylint
    - unconvert
    - unused
    - usetesting
    - wastedassign
  settings:
    depguard:
      rules:
        events:
          files: ["**/pkg/events/**", "!$test"]
          list-mode: strict
          allow: [$gostd, github.com/dmonitor/dmonitor/internal/base/moment]
        pure:
          files:
            - "**/pkg/oncall/**"
            - "**/services/scheduler/plan/**"
            - "**/services/prober/admit/**"
            - "**/services/arbiter/round/**"
            - "**/internal/rules/history/summary/**"
            - "**/services/arbiter/findings/**"
            - "**/services/mailer/letter/**"
            - "**/services/mailer/quiet/**"
            - "**/services/prober/trace/when/**"
            - "**/internal/view/why/**"
            - "!$test"
          list-mode: strict
          allow: [$gostd, github.com/dmonitor/dmonitor/pkg/events, github.com/dmonitor/dmonitor/pkg/oncall, github.com/dmonitor/dmonitor/internal/rules/cover, github.com/dmonitor/dmonitor/internal/base/moment, github.com/dmonitor/dmonitor/internal/base/words, github.com/dmonitor/dmonitor/internal/rules/history/past, github.com/dmonitor/dmonitor/internal/view/board, github.com/dmonitor/dmonitor/internal/rules/oncall/phone, github.com/dmonitor/dmonitor/internal/rules/oncall/reach, github.com/dmonitor/dmonitor/internal/base/rotatext, github.com/dmonitor/dmonitor/internal/rules/oncall/delivery, github.com/dmonitor/dmonitor/internal/rules/cause]
          deny:
            - {pkg: os, desc: a pure package touches no files}
            - {pkg: net$, desc: a pure package touches no network}
            - {pkg: net/http, desc: a pure package touches no network}
            - {pkg: log, desc: a pure package returns its reasons}
            - {pkg: math/rand, desc: a pure package leaves nothing to chance}
            - {pkg: crypto/rand, desc: a pure package leaves nothing to chance}
        outbox:
          files: ["**/services/mailer/outbox/**", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/dmonitor/dmonitor/pkg/bus, desc: the state machine returns effects and does no I/O}
        server:
          files: ["!**/pkg/bus/embed/**", "!**/tests/**", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/nats-io/nats-server, desc: only pkg/bus/embed imports the server}
        logging:
          files: ["!$test"]
          list-mode: lax
          deny:
            - {pkg: log$, desc: use zerolog}
            - {pkg: github.com/pkg/errors, desc: use fmt.Errorf and %w}
            - {pkg: io/ioutil, desc: use io and os}
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    forbidigo:
      forbid:
        - pattern: ^time\.Sleep$
          msg: wait for what you are waiting for, by a channel, a deadline or testing/synctest
    govet:
      enable: [nilness, unusedwrite, waitgroup]
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: error-naming}
        - {name: error-return}
        - {name: error-strings}
        - {name: errorf}
        - {name: exported}
        - {name: increment-decrement}
        - {name: package-comments}
        - {name: range}
        - {name: receiver-naming}
        - {name: superfluous-else}
        - {name: time-naming}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
        - {name: function-length, arguments: [80, 0]}
    staticcheck:
      checks: [all, -ST1000, -QF1001, -QF1008]
    misspell:
      ignore-rules: [agre, mosquitto] # a misspelt setting, in a test; an MQTT broker
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    presets: [std-error-handling]
    rules:
      - path: _test\.go
        linters: [errcheck, errname, errorlint, forbidigo]
      # A helper that polls with a deadline is how tests wait; it has to pause between two looks.
      - path: tests/(bench|browser|cluster|rig)/
        linters: [forbidigo]
      - path: _test\.go
        linters: [revive]
        text: function-length

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
