paths:
  /config/{name}:
    parameters:
      - {name: name, in: path, required: true, description: "The source. It is never a node's.", schema: {type: string}, example: git}
    put:
      operationId: applyFolder
      summary: Replace an applied source with a folder, as a whole or not at all
      description: The folder must not contain programs, cluster.key, nodes.txt or editors.yaml. The defaults of checks are those of the node that answers.
      x-role: admin
      parameters:
        - {name: dry_run, in: query, description: "Check everything, and change nothing.", schema: {type: boolean}}
        - {name: "yes", in: query, description: "Also if it does damage, such as checks that would reach nobody.", schema: {type: boolean}}
        - name: since
          in: query
          description: "With `dry_run`: also try the folder on the past. A period such as 30d, or a time; at most 35 days. If the trial can't run, the reply is 503."
          schema: {type: string}
      requestBody:
        required: true
        description: A tar file of up to 32 MiB, perhaps compressed with gzip. It has only files and folders, each once.
        content:
          application/x-tar:
            schema: {type: string, format: binary}
      responses:
        "200":
          description: The folder is in force, or in a dry run would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Applied"}
        "409":
          description: It needs `yes`, or the name is taken. Nothing was changed.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Applied"}
        "422":
          description: The folder has problems. Nothing was changed.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Applied"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  Applied:
    type: object
    required: [source, outcome, dry_run, problems, ignored, checks, files, conflicts, notes]
    properties:
      source: {type: string}
      outcome: {type: string, description: "applied, unchanged, invalid, unconfirmed or taken."}
      error: {type: string, description: Why it is refused. The text is for people and may change.}
      dry_run: {type: boolean}
      version: {type: integer, description: Of the files that are in force now. A dry run has none.}
      problems:
        type: array
        description: The first 200 mistakes.
        items:
          type: object
          required: [file, message]
          properties:
            file: {type: string}
            line: {type: integer}
            message: {type: string}
            remedy: {type: string}
      ignored: {type: array, items: {type: string}, description: The first 100 files and folders that dmonitor doesn't read. They aren't stored.}
      checks: {type: integer, description: How many the folder has.}
      files:
        type: object
        description: The folder, compared with the files of the source.
        required: [total, added, changed, removed]
        properties:
          total: {type: integer}
          added: {type: integer}
          changed: {type: integer}
          removed: {type: integer}
      changes: {$ref: "#/components/schemas/AppliedChanges"}
      conflicts:
        type: array
        description: The files about which this source and another one differ afterwards.
        items:
          type: object
          required: [file, used, other]
          properties:
            file: {type: string}
            used: {type: string, description: The source whose copy counts.}
            other: {type: string}
      damage:
        type: array
        description: Why the folder needs `yes`, also if the request has that.
        items:
          type: object
          required: [kind, text]
          properties:
            kind: {type: string, description: "many_checks, every_file, last_check, last_recipient, nobody, last_resort, rota, secret, mail_server, subscribers, sender, all_ignored, last_operator, heartbeat, duty, job, page_channel or revocation. Newer versions may add some."}
            text: {type: string, description: It is for people and may change.}
      only_on_nodes:
        type: array
        description: The files in the nodes' folders that no applied folder has.
        items:
          type: object
          required: [node, total, files]
          properties:
            node: {type: string}
            total: {type: integer}
            files: {type: array, items: {type: string}, description: The first 1000.}
      notes: {type: array, items: {type: string}, description: "What is valid, but perhaps a mistake."}
      defaults:
        type: object
        description: The values for what the files leave out.
        required: [node, interval_ms, timeout_ms, agree, remind_ms, zone]
        properties:
          node: {type: string}
          interval_ms: {type: number}
          timeout_ms: {type: number}
          agree: {type: integer}
          auto_agree: {type: boolean, description: "agree counts as 1 if only one site may run a check."}
          remind_ms: {type: number, description: "0: never."}
          zone: {type: string}
      trial: {$ref: "#/components/schemas/Trial"}
  AppliedChanges:
    type: object
    description: What changes in the configuration of all sources together.
    required: [new, removed, changed, files, effects]
    properties:
      new: {type: array, items: {$ref: "#/components/schemas/AppliedCheck"}}
      removed: {type: array, items: {$ref: "#/components/schemas/AppliedCheck"}}
      changed: {type: array, items: {$ref: "#/components/schemas/AppliedCheck"}}
      files:
        type: array
        description: The files that are no checks.
        items:
          type: object
          required: [file, kind, action]
          properties:
            file: {type: string}
            kind: {type: string}
            action: {type: string, description: "added, changed or removed."}
            settings: {type: array, items: {type: string}}
            effects: {type: array, items: {type: string}}
      effects: {type: array, items: {type: string}}
  AppliedCheck:
    type: object
    required: [host, test]
    properties:
      host: {type: string}
      test: {type: string}
  Trial:
    type: object
    description: How the notifications of the stored outages and alerts would have differed. Only with `since`, and unless the outcome is invalid or taken.
    required: [from, until, outages, alerts, changed, differences, people, unknown, changes]
    properties:
      from: {type: string, format: date-time}
      until: {type: string, format: date-time}
      outages: {type: integer, description: How many outages of checks were tried.}
      alerts: {type: integer}
      changed: {type: integer, description: The outages and alerts whose notifications differ.}
      differences:
        type: array
        description: The first 200. The dangerous ones come first.
        items:
          type: object
          required: [effect, count, text]
          properties:
            effect: {type: string, description: "nobody, last_resort, too_short, recipients, later, people, steps, reminders, earlier, somebody or indirect. Newer versions may add some."}
            count: {type: integer, description: Of outages and alerts.}
            text: {type: string, description: It is for people and may change.}
            places: {type: array, items: {$ref: "#/components/schemas/TrialPlace"}}
      people:
        type: array
        description: Who is notified more or less often.
        items:
          type: object
          required: [name, before, after]
          properties:
            name: {type: string}
            before: {$ref: "#/components/schemas/TrialTimes"}
            after: {$ref: "#/components/schemas/TrialTimes"}
      unknown:
        type: array
        description: What can't be tried on the past, such as a new check.
        items:
          type: object
          required: [text]
          properties:
            text: {type: string, description: It is for people and may change.}
            places: {type: array, items: {$ref: "#/components/schemas/TrialPlace"}}
      changes:
        type: array
        description: The first 500 outages and alerts whose notifications differ.
        items:
          type: object
          required: [outage, host, test, opened, effects, before, after]
          properties:
            outage: {type: string}
            host: {type: string}
            test: {type: string}
            opened: {type: string, format: date-time}
            closed: {type: string, format: date-time}
            effects: {type: array, items: {type: string}}
            before: {type: array, items: {$ref: "#/components/schemas/TrialNotification"}, description: The first 40 with the files in force.}
            after: {type: array, items: {$ref: "#/components/schemas/TrialNotification"}, description: The first 40 with the folder.}
  TrialPlace:
    type: object
    description: Where a file says what causes a difference.
    required: [file]
    properties:
      file: {type: string}
      key: {type: string}
      line: {type: integer, description: It is missing if the folder lacks the file or the key.}
  TrialTimes:
    type: object
    description: The messages from which somebody learns of an outage.
    required: [all, at_night]
    properties:
      all: {type: integer}
      at_night: {type: integer}
  TrialNotification:
    type: object
    required: [time, kind, to]
    properties:
      time: {type: string, format: date-time}
      kind: {type: string, description: "down, reminder or end."}
      to: {type: string}
      person: {type: string, description: Whose step it is.}
