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
  /outages/{id}:
    get:
      operationId: getOutage
      summary: One outage, with the paths of the nodes.
      x-role: viewer
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: db1-ssh}
      responses:
        "200":
          description: The outage.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outage"}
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
        description: The silence or maintenance that keeps people from being notified now; null if there is none.
        required: [cause, until]
        properties:
          cause: {type: string, description: silence or maintenance}
          until: {type: string, format: date-time}
          because: {type: string}
          by: {type: string}
          silence: {type: string, description: The id of the silence.}
      waits_until: {type: string, format: date-time, description: "Nobody is notified of the outage before this time, because of `for`. Missing if it doesn't wait."}
      node: {type: string, description: "The node whose file is in force; dmonitor-api for a check that was made by the API or on the page."}
      file: {type: string, description: "The file in that node's configuration folder; empty if there is none."}
      recipients: {type: array, items: {type: string}}
      no_recipients: {type: boolean, description: "Its file says recipients: none, so nobody is wanted."}
      last_resort: {type: array, items: {type: string}, description: "The operators, who get the outages of a check that has no recipients and doesn't say none."}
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
      response_ms: {type: number, description: "How long the host took, if the plugin measures that."}
      probe: {$ref: "#/components/schemas/Probe"}
  Probe:
    type: object
    description: What an included plugin measured.
    properties:
      name_ms: {type: number}
      connect_ms: {type: number}
      tls_ms: {type: number}
      answer_ms: {type: number}
      address: {type: string}
      port: {type: integer}
      transport: {type: string, description: udp or icmp; none for TCP.}
      failed: {type: string, description: "The phase that failed: name, connect, tls or answer."}
      fault: {type: string, description: "How it failed, such as timeout or refused."}
      expired: {type: string, format: date-time, description: When the certificate expired.}
      place: {type: integer, description: "The place of that certificate in the chain; 1 is the server's own."}
      root: {type: boolean, description: That certificate is a root authority's.}
      status: {type: integer, description: "The code of the answer that made the run fail, such as 502."}
      lost: {type: boolean, description: Packets were lost.}
      named: {type: array, items: {type: string}, description: "All addresses of the name, if the run failed and they are known."}
      elsewhere: {type: boolean, description: The address and the failure are those of a proxy or of the target of a redirect.}
      host: {type: string, description: "The name of that other server, if a redirect or a later request led to it."}
      others:
        type: array
        description: The other addresses of the host that were tried.
        items: {type: object, required: [address], properties: {address: {type: string}, failed: {type: string}, fault: {type: string}}}
  Where:
    type: object
    description: Where a check breaks. There is one only if the evidence allows a conclusion.
    required: [kind, text]
    properties:
      kind: {type: string, description: "name, address, path, host, port, tls or application. A later release may add kinds."}
      text: {type: string, description: "For people. It is in the present tense, also if the outage has ended."}
      evidence: {type: array, items: {type: string}, description: The facts from which it follows.}
      shared:
        type: object
        description: What several hosts that failed together have in common.
        required: [hosts]
        properties:
          hosts: {type: integer}
          address: {type: string}
          router: {type: string}
  Trace:
    type: object
    description: The path of one node's packets.
    required: [node, host, test, time, address, hops, end]
    properties:
      node: {type: string}
      host: {type: string}
      test: {type: string}
      time: {type: string, format: date-time}
      address: {type: string}
      port: {type: integer}
      hops: {type: array, nullable: true, items: {$ref: "#/components/schemas/Hop"}, description: The routers up to the last one that answered.}
      transport: {type: string, description: udp or icmp; none for TCP.}
      end: {type: string, description: "connected, refused, unreachable, prohibited or silent."}
      echo: {type: string, description: "What a ping got: answered or silent."}
      usual:
        type: object
        description: The node's last path that reached the host.
        required: [time, hops]
        properties:
          time: {type: string, format: date-time}
          hops: {type: array, nullable: true, items: {$ref: "#/components/schemas/Hop"}}
          echo: {type: string, description: What a ping got then.}
      v: {type: integer, description: The version of the message.}
  Hop:
    type: object
    properties:
      address: {type: string, description: None if the router didn't answer.}
      took_ms: {type: number}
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
      for_ms: {type: number, description: Never in an acknowledgement. How long an outage has to last.}
      code: {type: string, description: 'What reason says, for programs: plain, or sms for a reply to an SMS. Treat any other value as plain. Old messages lack it.'}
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
      waits_until: {type: string, format: date-time, description: "Nobody is notified of the outage before this time, because of `for`. Missing if it doesn't wait."}
      where: {$ref: "#/components/schemas/Where"}
      where_unread: {type: boolean, description: "Later diagnoses can't be read, so `where` is only what was known at the beginning."}
      comments: {type: array, description: "Only of a single outage, the oldest first.", items: {$ref: "#/components/schemas/Comment"}}
      traces: {type: array, description: "Only of a single outage, not in the list.", items: {$ref: "#/components/schemas/Trace"}}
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
      no_expiry: {type: boolean, description: It stays open until its sender resolves it or somebody closes it.}
      recipients: {type: array, items: {type: string}, description: Whom that person has named.}
      fields:
        type: array
        description: What also counts as labels, such as the priority and each responder and tag.
        items: {type: object, required: [name, value], properties: {name: {type: string}, value: {type: string}}}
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
