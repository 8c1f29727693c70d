paths:
  /checks:
    get:
      operationId: listChecks
      summary: All checks with their states, by name.
      x-role: viewer
      parameters:
        - $ref: "#/components/parameters/Pattern"
        - {name: state, in: query, description: Only checks in this state., schema: {$ref: "#/components/schemas/CheckState"}}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Check"}}
                  total: {$ref: "#/components/schemas/Total"}
                  next: {$ref: "#/components/schemas/Next"}
        default: {$ref: "#/components/responses/Error"}
  /outages:
    get:
      operationId: listOutages
      summary: Outages, the newest first.
      x-role: viewer
      parameters:
        - $ref: "#/components/parameters/Pattern"
        - {name: state, in: query, description: Only outages in this state., schema: {type: string, enum: [open, ended]}}
        - name: since
          in: query
          description: Leave out outages that ended before this time, or longer ago than this. Open outages are always listed.
          schema: {type: string, default: 7d}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Outage"}}
                  total: {$ref: "#/components/schemas/Total"}
                  next: {$ref: "#/components/schemas/Next"}
        default: {$ref: "#/components/responses/Error"}
  /oncall:
    get:
      operationId: listRotas
      summary: Who is on call in each rota, and who follows.
      x-role: viewer
      parameters:
        - {name: at, in: query, description: "Another time than now, such as 2026-12-24T18:00:00Z.", schema: {type: string}}
        - {name: turns, in: query, description: The most turns of each rota., schema: {type: integer, minimum: 1, maximum: 100, default: 4}}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Rota"}}
                  total: {$ref: "#/components/schemas/Total"}
                  next: {$ref: "#/components/schemas/Next"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  Total: {type: integer, description: The number of items in all pages.}
  Next: {type: string, description: The parameter `after` for the next page. The last page has none.}
  CheckName:
    type: object
    required: [host, test]
    properties:
      host: {type: string}
      test: {type: string}
  CheckState:
    type: string
    description: "blind: too few nodes can run it. suspected: too few report DOWN for an outage. pending: it has no result yet."
    enum: [down, blind, suspected, pending, warning, ok, paused]
  Check:
    type: object
    required: [host, test, state, quiet, node, file, recipients]
    properties:
      host: {type: string}
      test: {type: string}
      state: {$ref: "#/components/schemas/CheckState"}
      quiet:
        type: object
        nullable: true
        description: Why nobody is notified now; null if people are.
        required: [cause, until]
        properties:
          cause: {type: string, description: silence or maintenance}
          until: {type: string, format: date-time}
          because: {type: string}
          by: {type: string}
          silence: {type: string, description: The id of the silence.}
      node: {type: string, description: "The node whose file is in force; dmonitor-api for a check that was made by the API or on the page."}
      file: {type: string, description: "The file in that node's configuration folder; empty if there is none."}
      recipients: {type: array, items: {type: string}}
  Vote:
    type: object
    required: [node, site, vote]
    properties:
      node: {type: string}
      site: {type: string}
      vote: {type: string, description: "up, down, or why the node has no vote."}
      status: {type: string, description: "ok, warning, fail, timeout or unknown."}
      output: {type: string}
      time: {type: string, format: date-time}
      elapsed_ms: {type: number}
      address: {type: string, description: The address that the node used.}
      result: {type: string, description: The id of the result.}
  Acknowledgement:
    type: object
    required: [outage, host, test, by, time]
    properties:
      outage: {type: string, description: The id of the outage.}
      host: {type: string}
      test: {type: string}
      by: {type: string}
      time: {type: string, format: date-time}
      reason: {type: string}
      id: {type: string}
      kind: {type: string, description: Always `acknowledged` here.}
      step: {type: integer, description: Counts the acknowledgements of the outage from 1.}
      ends: {type: string, format: date-time, description: "When it ends by itself, and people are reminded."}
      event: {type: string, description: Never in an acknowledgement. The event whose notification was suppressed.}
      cause: {type: string, description: Never in an acknowledgement. Why a notification was suppressed.}
      until: {type: string, format: date-time, description: Never in an acknowledgement. When that cause ends.}
      v: {type: integer, description: The version of the message.}
  Outage:
    type: object
    required: [id, host, test, state, opened, agree, able, votes]
    properties:
      id: {type: string}
      host: {type: string}
      test: {type: string}
      state: {type: string, enum: [open, recovered, removed], description: "removed: it ended because its check was removed, or because the alert expired or somebody closed it."}
      opened: {type: string, format: date-time}
      ended: {type: string, format: date-time}
      agree: {type: integer, description: How many sites had to agree.}
      able: {type: integer, description: How many sites could run the check.}
      votes: {type: array, description: At the beginning; none if the outage began before `since` and has ended., items: {$ref: "#/components/schemas/Vote"}}
      acknowledged: {$ref: "#/components/schemas/Acknowledgement"}
      reported_by: {type: string, description: "Only of an alert: the file in inbound.d, or the person."}
      alert: {$ref: "#/components/schemas/Alert"}
  Alert:
    type: object
    description: What another tool or a person has reported.
    required: [title]
    properties:
      title: {type: string}
      description: {type: string}
      severity: {type: string, description: In the words of the sender.}
      labels:
        type: array
        items: {type: object, required: [name, value], properties: {name: {type: string}, value: {type: string}}}
      links:
        type: array
        items: {type: object, required: [text, url], properties: {text: {type: string}, url: {type: string}}}
      manual: {type: boolean, description: A person has reported it.}
      recipients: {type: array, items: {type: string}, description: Whom that person has named.}
  Rota:
    type: object
    required: [rota, zone, turns]
    properties:
      rota: {type: string}
      zone: {type: string, description: The time zone of its file.}
      turns:
        type: array
        description: The first one is the present one.
        items:
          type: object
          required: [people, from, until]
          properties:
            people: {type: array, items: {type: string}, description: "If it is empty, everybody in the rota is notified."}
            from: {type: string, format: date-time}
            until: {type: string, format: date-time, nullable: true}
            line: {type: integer, description: The line in the rota's file.}
            swap: {type: string, description: The id of the swap with which the turn begins.}
            away: {type: array, items: {type: string}, description: "Whose turn it would be when it begins, but who is away."}
            because: {type: string}
