paths:
  /status:
    get:
      operationId: getStatus
      summary: What is down, and whether dmonitor itself is OK.
      description: The same as `dmonitor status --json`. The status code is 200 also if something is down.
      x-role: viewer
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  Status:
    type: object
    required: [summary, well, itself, checks, down, acknowledged, suspected, partial, warnings, blind, paused, silences, planned_silences, maintenance, nodes, on_call]
    properties:
      summary: {type: string, description: One line for people.}
      well: {type: boolean, description: dmonitor itself has no urgent problem.}
      itself:
        type: array
        description: The problems of dmonitor itself, the urgent ones first.
        items:
          type: object
          required: [what, text, later]
          properties:
            what: {type: string}
            text: {type: string}
            remedy: {type: string}
            later: {type: boolean, description: It can wait for the morning.}
      trouble: {type: string, description: Why nothing can be stored now.}
      checks: {type: integer}
      down:
        type: array
        description: The open outages, the oldest first.
        items:
          type: object
          required: [outage, host, test, opened, votes]
          properties:
            outage: {type: string, description: The id of the outage.}
            host: {type: string}
            test: {type: string}
            opened: {type: string, format: date-time}
            votes: {type: array, items: {$ref: "#/components/schemas/Vote"}}
            agree: {type: integer, description: How many sites had to agree.}
            able: {type: integer, description: How many sites could run the check.}
            alone: {type: boolean, description: "One site has decided, because no remote prober voted."}
            reason: {type: string, description: One sentence for people.}
            note: {type: string, description: The check's note.}
            reported_by: {type: string, description: "Only of an alert: the file in inbound.d, or the person."}
            alert: {$ref: "#/components/schemas/Alert"}
            format: {type: integer, description: "Only for nodes: the oldest format among them when the outage began."}
            id: {type: string, description: The id of the event that opened the outage.}
            event: {type: string, description: Always `opened` here.}
            time: {type: string, format: date-time, description: When that was decided.}
            round: {type: string, description: The id of the result that started the round.}
            by: {type: string, description: The node that stored the event.}
            where: {$ref: "#/components/schemas/Where", description: "The newest diagnosis. Only of the 100 oldest outages, and only if it can be read."}
            paused: {type: boolean, description: "Only when an outage ends: somebody has paused its check."}
            gap:
              type: object
              description: "Only when an outage ends: the time in which the check was not monitored."
              properties:
                from: {type: string, format: date-time}
                to: {type: string, format: date-time}
            v: {type: integer, description: The version of the message.}
      acknowledged: {type: array, items: {$ref: "#/components/schemas/Acknowledgement"}}
      waits:
        type: array
        description: The outages in `down` of which nobody is notified yet because of `for`. Missing if there are none.
        items:
          type: object
          required: [outage, host, test, until, reason]
          properties:
            outage: {type: string, description: The id of the outage.}
            host: {type: string}
            test: {type: string}
            until: {type: string, format: date-time, description: When people are notified if it is still down.}
            reason: {type: string}
      suspected: {type: array, items: {$ref: "#/components/schemas/Doubt"}}
      partial: {type: array, description: Checks that have long been down for too few sites., items: {$ref: "#/components/schemas/Doubt"}}
      warnings: {type: array, items: {$ref: "#/components/schemas/Doubt"}}
      blind:
        type: array
        description: Checks that too few nodes can run. `/checks?state=blind` lists them if they are more than 1,000.
        items:
          type: object
          required: [host, test, able, agree, why]
          properties:
            host: {type: string}
            test: {type: string}
            able: {type: integer}
            agree: {type: integer}
            why: {type: array, items: {type: string}}
            down: {type: array, description: The nodes that report DOWN all the same., items: {type: string}}
            output: {type: string, description: Of one of those nodes.}
      paused:
        type: array
        items:
          type: object
          required: [host, test]
          properties:
            host: {type: string}
            test: {type: string}
            by: {type: string}
            since: {type: string, format: date-time}
      silences: {type: array, items: {$ref: "#/components/schemas/Silence"}}
      planned_silences: {type: array, items: {$ref: "#/components/schemas/Silence"}}
      maintenance:
        type: array
        items:
          type: object
          required: [host, until]
          properties:
            host: {type: string}
            until: {type: string, format: date-time}
            because: {type: string}
      nodes:
        type: array
        description: The nodes that are up.
        items:
          type: object
          required: [node, site, version]
          properties:
            node: {type: string}
            site: {type: string}
            version: {type: string}
            format: {type: integer, description: "Which features the node has. Absent: 3 or older."}
            instance: {type: string, description: Differs between two processes with the same name.}
            arbiter: {type: boolean, description: The process also decides about outages.}
            plugins: {type: array, description: Those that it can run., items: {type: string}}
            own: {type: array, description: Those of plugins that replace an included plugin., items: {type: string}}
            withheld:
              type: array
              description: Plugins that are installed, but would not work.
              items:
                type: object
                properties:
                  plugin: {type: string}
                  why: {type: string}
            running: {type: integer, description: How many plugins run now.}
            late: {type: integer, description: How many runs it has dropped since its start.}
            leaving: {type: boolean, description: It is stopping.}
            offline: {type: boolean, description: It doesn't reach the Internet.}
            site_proof: {type: string, description: Shows that the node is at its site.}
            v: {type: integer, description: The version of the message.}
      on_call:
        type: array
        items:
          type: object
          required: [rota, people, until]
          properties:
            rota: {type: string}
            people: {type: array, items: {type: string}}
            until: {type: string, format: date-time, nullable: true}
      notices_pending: {type: integer, description: How many notifications are queued. Ignore it if trouble is set.}
      notices_waiting_since: {type: string, format: date-time, description: Since when notifications wait.}
      notices_failed: {type: array, description: The notifications of the last day that could not be sent., items: {$ref: "#/components/schemas/Delivery"}}
      recipients: {type: integer, description: How many recipients there are.}
      operators: {type: integer, description: How many recipients are notified of problems of dmonitor itself.}
      scheduler: {type: string, description: The node that publishes the jobs.}
      notes: {type: array, description: "Hints about this machine, which are no problems.", items: {type: string}}
      troubles: {type: array, description: The open problems of dmonitor itself in the history., items: {$ref: "#/components/schemas/Trouble"}}
      problems:
        type: array
        description: What the nodes report about themselves. `itself` has these, too.
        items:
          type: object
          properties:
            node: {type: string}
            kind: {type: string, description: "One word, such as disk, mail or config."}
            text: {type: string}
            remedy: {type: string}
            since: {type: string, format: date-time}
            urgent: {type: boolean, description: "An outage may go unnoticed, or people may not be notified."}
            recipient: {type: string, description: Whom the node can't notify.}
            code: {type: string, description: "Which problem it is, whatever the text, such as disk-full. New releases add codes."}
            subject: {type: string, description: "What has the problem, such as a recipient or a file."}
            cause: {type: string, description: "The evidence, without the subject. Only compare it with that of other problems: its form may change."}
            source: {type: string, description: "The source that has the file, if no node's folder has it."}
            check: {type: string, description: "The first check that doesn't run because of this mistake in a file, as HOST/TEST."}
      overload:
        type: array
        description: The nodes that drop runs.
        items:
          type: object
          properties:
            node: {type: string}
            checks: {type: integer, description: How many checks it runs.}
            dropped: {type: integer, description: Of how many it has dropped the latest run.}
      conflicts:
        type: array
        description: Checks that two sources define differently.
        items:
          type: object
          properties:
            check: {$ref: "#/components/schemas/CheckName"}
            used: {type: string, description: The source whose definition is in force.}
            other: {type: string}
      file_conflicts:
        type: array
        description: Other files about which two sources differ.
        items:
          type: object
          properties:
            file: {type: string}
            used: {type: string, description: The source whose copy is in force.}
            other: {type: string}
      copies:
        type: object
        description: The replicas of the stored data. It is missing if no node reports them.
        required: [may_fail, have, want]
        properties:
          may_fail: {type: integer, description: How many more nodes may fail while the others can still store everything.}
          have: {type: integer, description: "Complete replicas on nodes that are up, of the stream that lacks the most."}
          want: {type: integer, description: How many replicas that stream should have.}
      adding_copies: {type: boolean, description: "Replicas are missing for a short time, as after a node has joined."}
  Delivery:
    type: object
    properties:
      notice: {type: string, description: The id of the notification.}
      recipient: {type: string}
      outcome: {type: string, description: How the sending ended.}
      answer: {type: string, description: "The server's answer, or why dmonitor gave up."}
      code: {type: string, description: 'What answer says, for programs: plain, without_majority, needless, overtaken, recipient_removed, no_call, unproven, undelivered or never_left. Treat any other value as plain. Old messages lack it.'}
      in_vain:
        type: string
        description: >-
          Of a failed call: whether the phone rang, and woke nobody. One of no, unanswered, unacknowledged and not_repeated.
          Treat any other value as unanswered. Old deliveries lack it.
      attempts: {type: integer}
      time: {type: string, format: date-time}
      after: {type: string, format: date-time, description: The time of the delivery before it about the same check.}
      by: {type: string, description: The node that tried to send it.}
      host: {type: string}
      test: {type: string}
      outage: {type: string, description: The id of the outage that it was about.}
      event: {type: string, description: The event of that outage.}
      remark: {type: string, description: The id of the acknowledgement or reminder that it was about.}
      trouble: {type: string, description: The id of the event about dmonitor itself that it was about.}
      bulletin: {type: string, description: The key of a message that was about no outage.}
      corrects: {type: string, description: The id of the notification that it corrected.}
      v: {type: integer, description: The version of the message.}
  Trouble:
    type: object
    properties:
      trouble: {type: string, description: The id of the problem.}
      kind: {type: string}
      node: {type: string, description: The node that it is about.}
      reason: {type: string, description: One sentence for people.}
      began: {type: string, format: date-time}
      id: {type: string, description: The id of its latest event.}
      event: {type: string}
      step: {type: integer, description: Counts its events from 1.}
      time: {type: string, format: date-time, description: When the event was decided.}
      by: {type: string, description: The node that stored the event.}
      checks:
        type: array
        description: "Some or all of the blind checks: too few nodes can run them."
        items:
          type: object
          properties:
            host: {type: string}
            test: {type: string}
            able: {type: integer}
            agree: {type: integer}
            reason: {type: string}
            mistake_on: {type: string, description: The node whose file for the check has a mistake.}
      total: {type: integer, description: How many checks are blind.}
      recipients: {type: array, description: Those who can't be notified., items: {type: string}}
      urgent: {type: boolean, description: The node's disk stores nothing.}
      prober: {type: boolean, description: The node is a remote prober.}
      code: {type: string, description: 'What reason says, for programs: plain, overload, abstains, gone, never_seen or lone. Treat any other value as plain. Old messages lack it.'}
      quotes: {type: string, description: 'A fingerprint of the problem of a node that reason quotes. It is only for comparing.'}
      retired: {type: boolean, description: The node was removed for good.}
      not_monitored:
        type: array
        description: The first 200 checks that no node can run without the node that is gone.
        items:
          type: object
          required: [host, test]
          properties:
            host: {type: string}
            test: {type: string}
      not_monitored_total: {type: integer, description: How many such checks there are.}
      v: {type: integer, description: The version of the message.}
  Doubt:
    type: object
    required: [host, test, output]
    properties:
      host: {type: string}
      test: {type: string}
      output: {type: string}
      since: {type: string, format: date-time}
      votes: {type: array, description: Not in warnings., items: {$ref: "#/components/schemas/Vote"}}
      node: {type: string, description: "Only in warnings: the node whose output this is."}
      nodes: {type: array, description: "Only in warnings: all nodes that report one.", items: {type: string}}
      reported_by: {type: string, description: "Only of an alert: the file in inbound.d, or the person."}
      alert: {$ref: "#/components/schemas/Alert"}
