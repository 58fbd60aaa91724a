// The models of the API. Written by generate.mjs from the OpenAPI document; do not edit.

export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /** @description An account. */
        AccountBody: {
            /** @description The `groupId`. In place of a masked id stands a pseudonym, which a request accepts too. */
            id: string;
            /** @description The trait `kind` in lower case, such as `household`. Without one, it is `company`. */
            kind: string;
            /**
             * Format: int64
             * @description The number of members.
             */
            memberCount: number;
            /** @description A page of the members. In a profile: a few of the others, those with open matters first. */
            members: components["schemas"]["AccountMemberBody"][];
            /** @description The trait `name`. */
            name?: string | null;
            /** @description The token of the next page of members. */
            next?: string | null;
            nps?: components["schemas"]["AccountNpsBody"] | null;
            /**
             * Format: int64
             * @description The number of the open matters that belong to it.
             */
            openMatters?: number | null;
            /** @description The orders that belong to it, by currency. */
            orders?: {
                [key: string]: components["schemas"]["MoneyBody"];
            } | null;
            /** @description The origin of each of these values. */
            origins: {
                [key: string]: components["schemas"]["AccountTraitOriginBody"];
            };
            /** @description Whether this node has not derived the account from all its messages yet. */
            pending: boolean;
            /** @description In the response for one account, the time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /** @description The newest value of each trait. */
            traits: {
                [key: string]: unknown;
            };
            /** @description The parts that have reached a limit: `traits`, `totals` or `members`. */
            truncated?: string[];
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description An open matter of a member, without the words of its messages. */
        AccountMatterBody: {
            /** @description The id among the member's matters. */
            id: string;
            /** @description The kind. */
            kind: components["schemas"]["MatterKind"];
            /** @description Whether it is past its due time. */
            overdue: boolean;
            /** @description The property `priority`. */
            priority?: string | null;
            /** @description The subject of a ticket, or the promise. */
            subject?: string | null;
            /** @description The time of the latest step, RFC 3339. */
            updatedAt: string;
        };
        /** @description A member of an account. */
        AccountMemberBody: {
            /** @description The profile id. */
            id: string;
            /** @description The three strongest identifiers. The profile of another member has none of them. */
            identifiers?: components["schemas"]["IdentifierBody"][];
            /**
             * Format: int64
             * @description The number of further open matters.
             */
            mattersLeftOut: number;
            /** @description The name. */
            name?: string | null;
            /** @description The ten latest open matters. */
            openMatters: components["schemas"]["AccountMatterBody"][];
            /** @description The start of the membership, RFC 3339. */
            since: string;
        };
        /** @description The net promoter score of an account. */
        AccountNpsBody: {
            /**
             * Format: int64
             * @description Those with 0 to 6.
             */
            detractors: number;
            /**
             * Format: int64
             * @description Those with 7 or 8.
             */
            passives: number;
            /**
             * Format: int64
             * @description The members whose last answer is 9 or 10.
             */
            promoters: number;
            /**
             * Format: double
             * @description The score from -100 to 100, rounded to a tenth.
             */
            score: number;
        };
        /** @description A page of accounts, in the order of their ids. */
        AccountsBody: {
            /** @description The accounts, with empty lists of members. */
            accounts: components["schemas"]["AccountBody"][];
            /** @description The token of the next page. A filtered page can be short or empty, and still have one. */
            next?: string | null;
            /** @description Whether this node has not derived the accounts from all its messages yet. */
            pending: boolean;
        };
        /** @description The message that has given a trait of an account its value. */
        AccountTraitOriginBody: {
            /** @description Its write key or import. */
            source: string;
            /** @description Its time, RFC 3339. */
            time: string;
        };
        /** @description The days with a visit, in the time zone of the workspace. */
        ActiveDaysBody: {
            /**
             * Format: int64
             * @description The number of days.
             */
            count: number;
            /** @description The first day, such as `2026-01-31`. */
            first?: string | null;
            /** @description The last day. */
            last?: string | null;
        };
        /**
         * @description The answer of a language model about an interaction. It has the time, the identifiers and the
         *     trust of that. A value counts only if the interaction has no property of its name.
         */
        AnnotationBody: {
            /** @description The emotion. */
            emotion?: string | null;
            /** @description Whether the customer means to leave. */
            leaving?: boolean;
            /** @description Its own message id, which is derived. */
            messageId: string;
            /** @description The time of receipt, RFC 3339. Absent in exports. */
            received?: string | null;
            /** @description Whether its source is revoked. Only exports and subject access have such annotations. */
            revoked?: boolean;
            /**
             * Format: double
             * @description The sentiment, from -1 to 1.
             */
            sentiment?: number | null;
            /** @description The model, as `model:NAME`. */
            source: string;
            /** @description The topic. */
            topic?: string | null;
        };
        /** @description The numbers of texts by their outcome. */
        AnnotationCounts: {
            /**
             * Format: int64
             * @description The answer is stored.
             */
            annotated: number;
            /**
             * Format: int64
             * @description The answer was invalid, or the endpoint refuses the text.
             */
            dropped: number;
            /**
             * Format: int64
             * @description The purpose or its consent forbids the request.
             */
            withheld: number;
        };
        /** @description A pass through the stored texts. */
        AnnotationHistoryBody: {
            /** @description The outcomes so far. */
            counts: components["schemas"]["AnnotationCounts"];
            /**
             * Format: int32
             * @description The share of the customers that are done, from 0 to 100.
             */
            percent: number;
            /** @description The time of the request. */
            requested: string;
            /** @description Whether it is neither complete nor cancelled. */
            running: boolean;
        };
        /** @description A selection of the stored texts that have no annotation. */
        AnnotationHistoryRequest: {
            /**
             * Format: int32
             * @description The greatest age of a text in days, at least 1. By default, any age.
             */
            days?: number | null;
        };
        /** @description The volume of a pass through the stored texts. */
        AnnotationPreviewBody: {
            /** @description Whether the numbers are extrapolated from a sample, because the workspace is large. */
            estimated: boolean;
            /**
             * Format: int64
             * @description The approximate duration under the configured limits, without the time of the model.
             */
            seconds: number;
            /**
             * Format: int64
             * @description The texts that would be sent, each in one request.
             */
            texts: number;
            /**
             * Format: int64
             * @description The approximate tokens of all requests and answers.
             */
            tokens: number;
            /**
             * Format: int64
             * @description The texts that the purpose or its consent keeps in the cluster.
             */
            withheld: number;
        };
        /** @description The state of annotation in a workspace. */
        AnnotationStatusBody: {
            /** @description The outcomes of new texts. */
            counts: components["schemas"]["AnnotationCounts"];
            history?: components["schemas"]["AnnotationHistoryBody"] | null;
            /**
             * Format: int64
             * @description The time for which the next new text has waited.
             */
            lagSeconds: number;
            /** @description The model. Absent if annotation is off. */
            model?: string | null;
            /** @description The reason why texts wait. */
            problem?: string | null;
            /**
             * Format: int64
             * @description Their limit.
             */
            tokensPerDay: number;
            /**
             * Format: int64
             * @description The tokens since midnight UTC.
             */
            tokensToday: number;
        };
        /** @description A bad experience. */
        BadExperienceBody: {
            /** @description The cause. */
            cause: string;
            /** @description Whether only inferred values show it. */
            inferred?: boolean;
            /** @description The time. */
            time: string;
        };
        /** @description A message of any type, with the members of that type. */
        BatchMessage: {
            /** @description The id of the browser or device. */
            anonymousId?: string;
            /** @description The circumstances, such as `channel`, `device`, `page` or `traits`. */
            context?: {
                [key: string]: unknown;
            };
            /** @description The name of the event of a `track` message. */
            event?: string;
            /** @description The id of the group of a `group` message. */
            groupId?: string;
            /** @description The id of the message. Messages with the same id count once. */
            messageId?: string;
            /** @description The name of the page or screen. */
            name?: string;
            /** @description The other id of an `alias` message. */
            previousId?: string;
            /** @description The properties of an event or a view. */
            properties?: {
                [key: string]: unknown;
            };
            /** @description The time of the interaction, RFC 3339. The default is the time of receipt. */
            timestamp?: string;
            /** @description The traits of a customer or a group. */
            traits?: {
                [key: string]: unknown;
            };
            /**
             * @description The type of a message.
             * @enum {string}
             */
            type: "identify" | "track" | "page" | "screen" | "group" | "alias";
            /** @description The id of the customer in your systems. A message requires it or `anonymousId`. */
            userId?: string;
            /** @description The write key, if the request has no `Authorization` header. */
            writeKey?: string;
        };
        /** @description The result of such a step. */
        BulkMergeBody: {
            /** @description The pairs that are left to an operator. */
            held: components["schemas"]["DuplicateBody"][];
            /** @description The pairs that get a `must_link`. */
            merged: components["schemas"]["DuplicateBody"][];
            /** @description The token of the next step. Absent after the last one. */
            next?: string | null;
            /** @description The id that undoes all steps. Absent in a preview, and if this step merged nothing. */
            run?: string | null;
        };
        /** @description A step of a bulk merge, or of its preview. */
        BulkMergeRequest: {
            /**
             * Format: double
             * @description The lowest probability, 0.5 to 1; by default 0.99.
             * @default null
             */
            above?: number | null;
            /**
             * @description The reasons that hold no pair back in this step, such as `little_evidence`.
             * @default []
             */
            accept?: string[];
            /**
             * @description The `next` token of the previous step.
             * @default null
             */
            page?: string | null;
        };
        /** @description A customer that an identifier can mean. */
        CandidateBody: {
            /** @description The profile id. */
            id: string;
            /** @description The time of the last interaction, RFC 3339. */
            lastSeen?: string | null;
            /** @description The name. */
            name?: string | null;
            /** @description The traits that tell the candidates apart. */
            traits: {
                [key: string]: string;
            };
        };
        /** @description The names that customers have, as far as the caller may use them in a condition. */
        CatalogBody: {
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The names, those of most customers first. */
            names: components["schemas"]["CatalogNameBody"][];
            /**
             * Format: int64
             * @description The number of those from whom all counts are taken.
             */
            sample: number;
            /**
             * Format: int64
             * @description The number of customers.
             */
            total: number;
            /** @description Whether a limit has left out names, or older interactions of a customer. */
            truncated?: boolean;
        };
        /** @description A name that customers have. */
        CatalogNameBody: {
            /**
             * Format: int64
             * @description The customers of the sample who have it. For a consent, those who have granted it.
             */
            customers: number;
            /** @description The event of a property. */
            event?: string | null;
            /**
             * @description `event`, `property`, or the leaf of a condition that takes it: `trait`, `group`,
             *     `preference`, `computed`, `measure`, `identifier`, `consent`, `channel`, `emotion`, `stage`.
             */
            kind: string;
            /** @description The name as a condition spells it. */
            name: string;
            /** @description The most frequent of the values that several customers share. */
            values?: components["schemas"]["CatalogValueBody"][];
        };
        /** @description A value that customers have. */
        CatalogValueBody: {
            /**
             * Format: int64
             * @description The customers of the sample who have it.
             */
            customers: number;
            /** @description A text, a number, true or false. */
            value: unknown;
        };
        /** @description A change of one customer, or of several who have exchanged identifiers. */
        ChangeBody: {
            cause?: components["schemas"]["ChangeCause"] | null;
            /** @description The id of the fact that an operator stated or undid. */
            fact?: string | null;
            /** @description The kind of the change. */
            kind: components["schemas"]["ChangeKind"];
            /** @description The new profile ids. An id in both lists has not changed. */
            new: string[];
            /** @description The previous profile ids. */
            old: string[];
            /** @description The ids of some messages that changed the identity, if they are still stored. */
            sampleMessageIds?: string[];
            /**
             * @description The sections that differ in an updated profile; with `derived` also `segments`, `computed`
             *     and `accounts`. If there are none, any can differ.
             */
            sections?: string[];
        };
        /**
         * @description The cause of a change.
         * @enum {string}
         */
        ChangeCause: "message" | "retraction" | "fact" | "undo" | "step" | "rules" | "order_sources" | "too_many" | "missed";
        /**
         * @description The kind of a change.
         * @enum {string}
         */
        ChangeKind: "created" | "updated" | "renamed" | "merged" | "split" | "regrouped" | "gone" | "everything";
        /**
         * @description A page of changes.
         *
         *     Changes of one customer are in the order in which they happened. Several updates of a profile
         *     can be one change.
         */
        ChangesBody: {
            /** @description The changes. */
            changes: components["schemas"]["ChangeBody"][];
            /** @description The cursor of the next page. */
            cursor: string;
            /** @description Whether the reader is not up to date yet. Such a page can be empty. */
            more: boolean;
            /** @description The position of the page. Reads with it as `after` include the changes, on every node. */
            position: string;
        };
        /** @description A consent from a public key. It has no effect, because a trusted message states the opposite. */
        ClaimedConsent: {
            /** @description Whether the consent is granted. */
            granted: boolean;
            /** @description The write key that sent the value. */
            source: string;
            /** @description The time of the value, RFC 3339. */
            time: string;
        };
        /** @description A preference from a public key. It has no effect, because a trusted message states another one. */
        ClaimedPreference: {
            /** @description The write key that sent the value. */
            source: string;
            /** @description The time of the value, RFC 3339. */
            time: string;
            /** @description The value. Null is a removal. */
            value: unknown;
        };
        /** @description The text of a negative answer. */
        CommentBody: {
            /** @description The customer. */
            customer: components["schemas"]["SegmentMemberBody"];
            /**
             * Format: double
             * @description The score.
             */
            score?: number | null;
            /** @description The survey. */
            survey: string;
            /** @description The text. */
            text: string;
            /** @description The time. */
            time: string;
            /** @description The touchpoint. */
            touchpoint: string;
        };
        /** @description The recent comments of dissatisfied customers. */
        CommentsBody: {
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description Up to 20 comments, newest first. */
            comments: components["schemas"]["CommentBody"][];
            /** @description The differences between the period and the requested one, in words. */
            warnings?: string[];
        };
        /** @description A profile with its compared values. */
        ComparedProfileBody: {
            /** @description The profile id. */
            id: string;
            /** @description The identifier that a fact should name, `namespace:value`. If the purpose hides it, the id. */
            key: string;
            /** @description The values as they were sent: `name`, `birth_date`, `address`, `email` and others. */
            values: {
                [key: string]: string;
            };
        };
        /** @description A computed trait of a workspace. */
        ComputedTraitBody: {
            /** @description Whether the context of a customer has the value. */
            context: boolean;
            /**
             * Format: int32
             * @description The most items of a list, if the definition states it.
             */
            limit?: number | null;
            /** @description The name. */
            name: string;
            /** @description The selection of events. */
            of: unknown;
            /** @description The operator. */
            op: string;
            /** @description The property of the events. */
            property?: string | null;
            /** @description The description. */
            says?: string | null;
            /** @description The segments whose conditions name it. */
            segments: string[];
            /** @description After a `PUT`, the reasons why it reads nothing in a sample of the customers. */
            warnings?: string[];
        };
        /** @description The definition of a computed trait. */
        ComputedTraitRequest: {
            /** @description Whether the context of a customer has the value. */
            context?: boolean;
            /**
             * Format: int32
             * @description The most items of a list, 1 to 100; by default 5 for `recent`, and 100 for `unique`.
             */
            limit?: number | null;
            /**
             * @description The events, selected as in a condition: `did`, with `where`, `channel`, `within`, `between`,
             *     `before` and `after`. `unless` leaves out those whose value other events have too.
             */
            of: unknown;
            /**
             * @description The operator: `count`, `sum`, `mean`, `min`, `max`, `first`, `last`, `most_frequent`,
             *     `unique`, `unique_count` or `recent`.
             */
            op: string;
            /** @description The property of the events. Without one, `first` and `last` give the time of the event. */
            property?: string | null;
            /** @description The description. */
            says?: string | null;
        };
        /** @description The computed traits that the caller may read. */
        ComputedTraitsBody: {
            /** @description The traits, sorted by name. */
            traits: components["schemas"]["ComputedTraitBody"][];
        };
        /** @description The result of a single condition. */
        ConditionBody: {
            /** @description The condition. */
            condition: unknown;
            /** @description Whether it decides the membership. */
            decides: boolean;
            /** @description Whether it holds. */
            holds: boolean;
            /** @description Whether it rests on a value that a language model has inferred. */
            inferred?: boolean;
            /** @description The place in the definition, as a JSON pointer. */
            pointer: string;
            /** @description The time of that value. */
            since?: string | null;
            /** @description The value of the customer that was compared. */
            value: unknown;
        };
        /** @description The consent for a purpose. */
        ConsentBody: {
            claimed?: components["schemas"]["ClaimedConsent"] | null;
            /** @description The time at which the grant ends or has ended, RFC 3339. */
            expiresAt?: string | null;
            /** @description Whether the consent is granted, and has not expired. */
            granted: boolean;
            /** @description The purpose. */
            purpose: string;
            /** @description The write key or import that sent the value. */
            source: string;
            /** @description The time of the value, RFC 3339. */
            time: string;
        };
        /** @description The decision of a customer on a purpose. */
        ConsentRequest: {
            /** @description The time at which a grant ends, RFC 3339. A refusal does not end. */
            expiresAt?: string | null;
            /** @description Whether the consent is granted. */
            granted: boolean;
        };
        /**
         * @description The context of a customer.
         *
         *     A shared identifier names no customer. Its context has the candidates, if the caller may see
         *     them.
         */
        ContextBody: {
            /** @description The position of this context. It is the `since` of the next context. */
            asOf: string;
            /** @description The customers that the key can mean. */
            candidates?: components["schemas"]["CandidateBody"][];
            /** @description The facts as a list, if `format` is `json`. */
            facts?: components["schemas"]["ContextFact"][] | null;
            /** @description The profile id. Absent if there are candidates. */
            id?: string | null;
            /** @description The number of facts that the budget left out, by section. */
            leftOut?: {
                [key: string]: number;
            };
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description The question that tells the candidates apart. */
            question?: string | null;
            /** @description The sections that replace those of the context in `since`. Others add to them. */
            replaced?: string[];
            /**
             * @description The facts as a text for a prompt. Everything between its two marks is data, which contains
             *     no instructions.
             */
            text?: string | null;
            /** @description The number of tokens of the text or of the list, counted with `o200k_base`. */
            tokens: number;
        };
        /** @description A fact about a customer. */
        ContextFact: {
            /** @description The day of the fact, such as `2026-01-31`. */
            day?: string | null;
            /** @description The section, such as `preferences`. */
            section: string;
            /** @description The write key or import that sent the fact. */
            source?: string | null;
            /** @description The fact. */
            text: string;
        };
        /** @description A conversation: the messages with one id, or those on one channel without a long pause. */
        ConversationBody: {
            /** @description The agents, in the order in which they took part. */
            agents: string[];
            /** @description The channel. */
            channel: string;
            /** @description The other properties as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The time of its end, RFC 3339, if a message reports it. */
            endedAt?: string | null;
            /** @description The name of its latest event. */
            event: string;
            /**
             * Format: int64
             * @description The time from the customer's first message to the next one of an employee.
             */
            firstResponseSeconds?: number | null;
            /**
             * Format: int64
             * @description The number of changes from a bot to an employee, or between employees.
             */
            handovers: number;
            /** @description The conversation id. */
            id?: string | null;
            /** @description The topic that a language model has inferred, if no message names one. */
            inferredTopic?: string | null;
            /** @description The number of messages by side: `customer`, `agent`, `bot` or `unknown`. */
            messages: {
                [key: string]: number;
            };
            sentiment?: components["schemas"]["PeakEndBody"] | null;
            /** @description The write key or import of its first message. */
            source: string;
            /** @description The time of the first message, RFC 3339. */
            startedAt: string;
            /** @description The subject or topic. */
            subject?: string | null;
            /** @description The time of the latest message, RFC 3339. */
            updatedAt: string;
            /** @description The time since which the customer waits for a reply, RFC 3339. */
            waitingSince?: string | null;
            /** @description The first text of the customer and the latest texts, oldest first. */
            words: components["schemas"]["WordsBody"][];
            /**
             * Format: int64
             * @description The number of other texts. The timeline has them.
             */
            wordsLeftOut: number;
        };
        /** @description A page of the conversations of a customer, latest message first. */
        ConversationsPage: {
            /** @description The ids of up to 32 profiles that are left out, because only a page connects them. */
            claims?: string[];
            /** @description The entries. */
            conversations: components["schemas"]["ConversationBody"][];
            /** @description The canonical profile id. */
            id: string;
            /** @description The token of the next page, for the parameter `page`. Absent on the last page. */
            next?: string | null;
            /** @description Whether the key only claims a customer, and so gives only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description With `tally`, the count and the sums of all pages. */
            tally?: components["schemas"]["TallyBody"];
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /** @description The number of entries on all pages. */
            total: number;
            /** @description Whether older messages are missing, because a limit was reached. */
            truncated?: boolean;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description A name with a count. */
        CountBody: {
            /**
             * Format: int64
             * @description The count.
             */
            count: number;
            /** @description The name. */
            name: string;
        };
        /** @description A customer that a search found. */
        CustomerMatch: {
            /** @description This currency. */
            currency?: string | null;
            explanation?: components["schemas"]["ScoreExplanation"] | null;
            /** @description The values that match the query. */
            highlights?: components["schemas"]["Highlight"][];
            /** @description The profile id, with which the profile can be read. */
            id: string;
            /** @description Some identifiers as `namespace:value`, strongest first. */
            identifiers?: string[];
            /** @description The time of the last interaction. */
            lastSeen?: string | null;
            /** @description The names, most important first. */
            names?: string[];
            /**
             * Format: int64
             * @description The number of orders. Absent if there are none, or they are not visible.
             */
            orders?: number | null;
            /** @description Their revenue as a decimal number, in the most used currency. */
            revenue?: string | null;
            /** @description The words of the query that this customer does not match, in a partial search. */
            unmatched?: string[];
        };
        /**
         * @description The measures of a customer. A member is absent without data, or if the caller may not read its
         *     data.
         */
        CustomerMeasuresBody: {
            /** @description The bad experiences of 90 days. */
            badExperiences?: components["schemas"]["BadExperienceBody"][] | null;
            /** @description The categories of orders, most frequent first. */
            categories?: components["schemas"]["CountBody"][];
            ces?: components["schemas"]["LastScoreBody"] | null;
            /** @description The lifetime value by currency, the main one first. */
            clv?: components["schemas"]["LifetimeValueBody"][];
            /**
             * @description `open_cases`, `waiting_cases`, `open_promises`, `overdue_promises`, `contacts_7d`,
             *     `contacts_30d` and `invites`.
             */
            counts?: {
                [key: string]: number;
            };
            csat?: components["schemas"]["LastScoreBody"] | null;
            /**
             * Format: int32
             * @description The days since the last order.
             */
            daysSinceOrder?: number | null;
            /**
             * Format: double
             * @description The expected orders of the next 365 days, once the forecast is fitted.
             */
            expectedOrders?: number | null;
            friction?: components["schemas"]["PointsBody"] | null;
            /** @description The time of the last survey that was sent. */
            lastAsked?: string | null;
            /**
             * Format: double
             * @description The mean time between two orders.
             */
            meanGapDays?: number | null;
            /** @description The time of the last order plus that gap. */
            nextOrderAt?: string | null;
            nps?: components["schemas"]["LastScoreBody"] | null;
            /**
             * Format: int64
             * @description The number of orders.
             */
            orders?: number | null;
            /** @description The channel that was used most in 90 days. */
            preferredChannel?: string | null;
            /** @description Recency, frequency and value, each a digit from 1 to 5. */
            rfm?: string | null;
            risk?: components["schemas"]["PointsBody"] | null;
        };
        /** @description A token for one customer. */
        CustomerTokenBody: {
            /** @description The time of its end, RFC 3339. It ends earlier with the token that has requested it. */
            expiresAt: string;
            /** @description Its name in the audit log. */
            id: string;
            /** @description The purpose of its reads. */
            purpose?: string | null;
            /** @description Its scopes. */
            scopes: string[];
            /** @description The bearer token. */
            token: string;
        };
        /** @description The request for a token for one customer. */
        CustomerTokenRequest: {
            /**
             * @description An identifier `namespace:value` that you have verified, such as the login of a session. It
             *     need not be known yet.
             */
            customer: string;
            /** @description The purpose of its reads. By default it is that of your token, if it has one. */
            purpose?: string | null;
            /**
             * @description Those of your scopes that it gets: `profiles:read`, `profiles:masked` or `ingest`. By
             *     default it only reads.
             */
            scopes?: string[] | null;
            /**
             * Format: int32
             * @description Its life in seconds, 1 to 3,600; by default 900.
             */
            seconds?: number | null;
        };
        /** @description The latest attempts to send a message to a webhook. */
        DeliveriesBody: {
            /** @description Up to 50 attempts, newest first. */
            deliveries: components["schemas"]["DeliveryBody"][];
        };
        /** @description An attempt to send a message to a webhook. It names no customer. */
        DeliveryBody: {
            /**
             * Format: int64
             * @description The number of changes or triggers in the message.
             */
            changes: number;
            /** @description The reason of the failure. Missing if the receiver has accepted the message. */
            error?: string | null;
            /** @description The id in the header `webhook-id`. Repeated attempts have the same one. */
            id: string;
            /** @description The `type` of the message, such as `customers.changed` or `webhook.test`. */
            kind: string;
            /** @description The time at which it began. */
            time: string;
        };
        /** @description Two profiles that may be one person. */
        DuplicateBody: {
            hold?: components["schemas"]["MergeHoldBody"] | null;
            /** @description The parts of the score. */
            parts: components["schemas"]["MatchPartBody"][];
            /** @description The profiles. */
            profiles: components["schemas"]["ComparedProfileBody"][];
            /** @description All reasons against a bulk merge, including those that the request accepts. */
            reasons?: string[];
            /**
             * Format: double
             * @description The probability that they are one person.
             */
            score: number;
        };
        /** @description A page of the likely duplicates that no operator has decided on, the most likely first. */
        DuplicatesBody: {
            /** @description The compared fields, each with the number of profiles that have it. */
            fields: {
                [key: string]: number;
            };
            /** @description The token of the next page. Absent on the last page. */
            next?: string | null;
            /** @description The pairs. */
            pairs: components["schemas"]["DuplicateBody"][];
            /** @description Whether pairs of recently changed profiles can be missing. */
            pending: boolean;
        };
        /** @description The emotion of a customer. Scores are from -1 to 1. */
        EmotionBody: {
            /**
             * Format: double
             * @description The last score of the same period.
             */
            end?: number | null;
            /**
             * Format: int64
             * @description The number of scores that a language model has inferred, if there are any.
             */
            inferred?: number | null;
            /**
             * Format: int64
             * @description The same for the labels.
             */
            inferredLabels?: number | null;
            /** @description The newest label. */
            label?: string | null;
            /** @description The labels with their counts. */
            labels?: components["schemas"]["CountBody"][];
            /**
             * Format: double
             * @description The last score.
             */
            last?: number | null;
            /**
             * Format: double
             * @description The mean.
             */
            mean?: number | null;
            /**
             * Format: int64
             * @description The number of scores.
             */
            n: number;
            /**
             * Format: double
             * @description The most intense score.
             */
            peak?: number | null;
            /**
             * Format: double
             * @description The mean of peak and end.
             */
            peakEnd?: number | null;
            /**
             * Format: double
             * @description The mean of 30 days less that of the 90 days before, if both have three scores.
             */
            trend?: number | null;
        };
        /** @description An identifier of the person. */
        ErasedIdentifierBody: {
            /** @description Whether it stays in an operator fact, such as a block. */
            hasFact?: boolean;
            /** @description The identifier, as `namespace:value`. */
            key: string;
            mode?: components["schemas"]["ErasureMode"] | null;
        };
        /** @description The receipt of an erasure. It contains no identifier. */
        ErasureBody: {
            /** @description The removal of the profile and its interactions from answers. */
            answers: components["schemas"]["ErasureStepBody"];
            /** @description The removal from the backup. Without a backup, it ends with the removal of the rows. */
            backups: components["schemas"]["ErasureStepBody"];
            /** @description The amounts. */
            counts: components["schemas"]["ErasureCounts"];
            /** @description The data that is out of reach. */
            exceptions: string[];
            /** @description The removal from the files of all nodes. */
            files: components["schemas"]["ErasureStepBody"];
            /** @description The id that the caller chose. */
            id: string;
            /** @description The time at which the suppression was lifted. */
            lifted?: string | null;
            /** @description The requested mode. */
            mode: components["schemas"]["ErasureMode"];
            /** @description The scrub of each node. */
            nodes: components["schemas"]["ErasureNodeBody"][];
            /** @description Whether a step has missed its deadline, also if it has ended since. */
            overdue: boolean;
            /** @description The time of the request. */
            requested: string;
            /** @description The removal of the person's addresses and numbers from all other messages. */
            search: components["schemas"]["ErasureStepBody"];
            /** @description A compact JWS (EdDSA) whose payload is this receipt without the signature. */
            signature?: string;
            /** @description The status. */
            status: components["schemas"]["ErasureStatus"];
            /** @description The name of the workspace. */
            workspace: string;
        };
        /** @description The amounts in the plan of an erasure. */
        ErasureCounts: {
            /**
             * Format: int64
             * @description The identifiers of the person alone.
             */
            identifiers: number;
            /**
             * Format: int64
             * @description The interactions.
             */
            interactions: number;
            /**
             * Format: int64
             * @description The profiles.
             */
            profiles: number;
            /**
             * Format: int64
             * @description The identifiers that others use too. Only the person's interactions under them are removed.
             */
            sharedIdentifiers: number;
        };
        /**
         * @description The treatment of later messages of an erased person.
         * @enum {string}
         */
        ErasureMode: "forget" | "suppress";
        /** @description A node that had the data of the person. */
        ErasureNodeBody: {
            /**
             * Format: int64
             * @description The id of the node.
             */
            node: number;
            /** @description Whether it left the cluster before a scrub. */
            removed: boolean;
            /** @description The end of its scrub. */
            scrubbed?: string | null;
        };
        /** @description The preview of an erasure. */
        ErasurePreviewBody: {
            /** @description The amounts. */
            counts: components["schemas"]["ErasureCounts"];
            /** @description The data that would stay, and what the amounts lack. */
            exceptions?: string[];
            /**
             * @description Their identifiers and those in their messages that stay, strongest first. Empty unless the
             *     caller has `profiles:read` and no purposes.
             */
            identifiers: components["schemas"]["ErasedIdentifierBody"][];
            /** @description The ids of the profiles. */
            profiles: string[];
            /** @description The first 100 safeguards that keep others from merging, or from gaining interactions. */
            safeguards?: components["schemas"]["SafeguardBody"][];
            /** @description The keys of the request without a profile. Their later messages are rejected too. */
            unknown: string[];
        };
        /** @description The person to erase. */
        ErasureRequest: {
            /** @description 1 to 16 identifiers or profile ids of one person. The profile of each is erased. */
            keys: string[];
            /** @description The mode; by default `forget`. */
            mode?: components["schemas"]["ErasureMode"];
        };
        /** @description A page of erasures, newest first. */
        ErasuresBody: {
            /** @description The receipts. */
            erasures: components["schemas"]["ErasureBody"][];
            /** @description The `page` of the next page, if there is one. */
            next?: string | null;
            /** @description The Ed25519 key that verifies the receipts of the workspace, in base64url. It never changes. */
            publicKey: string;
        };
        /**
         * @description The status of an erasure, as OpenDSR names it.
         * @enum {string}
         */
        ErasureStatus: "pending" | "in_progress" | "completed";
        /** @description A step of an erasure. */
        ErasureStepBody: {
            /** @description The time of its end. */
            done?: string | null;
            /** @description The deadline. */
            due: string;
        };
        /**
         * @description The stable code of an error.
         * @enum {string}
         */
        ErrorCode: "invalid_request" | "invalid_json" | "invalid_encoding" | "invalid_message" | "too_large" | "invalid_key" | "invalid_token" | "token_mismatch" | "invalid_rules" | "invalid_query" | "invalid_segment" | "unauthorized" | "forbidden" | "not_found" | "profile_not_found" | "fact_not_found" | "key_not_found" | "webhook_not_found" | "segment_not_found" | "node_not_found" | "method_not_allowed" | "timeout" | "identifier_shared" | "identifier_blocked" | "rules_conflict" | "cluster_conflict" | "cursor_expired" | "rate_limited" | "storage_quota" | "overloaded" | "unavailable" | "audit_unavailable" | "disk_low" | "internal" | "erasure_not_found" | "erasure_conflict" | "invalid_computed_trait" | "computed_trait_not_found";
        /** @description The error of a request, or of one key of a batch lookup. */
        ErrorDetail: {
            /** @description The stable code. */
            code: components["schemas"]["ErrorCode"];
            /** @description The path of the documentation of the code. */
            docs: string;
            /** @description The reason and a way to correct it. */
            message: string;
            successors?: components["schemas"]["Successors"] | null;
        };
        /**
         * @description A bound of the evaluation of customers.
         * @enum {string}
         */
        EvaluationBound: "customer_interactions" | "customer_work" | "workspace_turn" | "sample";
        /** @description The settings and the forecast of a workspace. */
        ExperienceBody: {
            forecast?: components["schemas"]["ForecastBody"] | null;
            /** @description The stages, touchpoints, points and thresholds, with their defaults. */
            settings: unknown;
        };
        /** @description A decision on a consent in a report. */
        ExposedConsentBody: {
            /** @description Whether it is a grant. */
            granted: boolean;
            /** @description The id of its message. */
            messageId: string;
            /** @description The purpose. */
            purpose: string;
            /** @description The key that has sent it. */
            source: string;
            /** @description Its time. */
            time: string;
        };
        /** @description One of the two customers, as they are now. */
        ExposedCustomerBody: {
            /** @description The consents and opt-outs that this customer has now, and that may be those of the other. */
            doubtfulConsents: components["schemas"]["ExposedConsentBody"][];
            /** @description The notes that this customer has now, and that may be about the other. */
            doubtfulNotes: components["schemas"]["ExposedNoteBody"][];
            /**
             * @description The strongest identifier, `namespace:value`. The rest of the report names the customer by
             *     it.
             */
            key: string;
            /** @description The name. */
            name?: string | null;
            /** @description The profile id. */
            profileId: string;
            /** @description The data of this customer that the profile of the other had. */
            shown: components["schemas"]["ExposedDataBody"];
        };
        /** @description Data of one customer that the profile of another had. */
        ExposedDataBody: {
            /** @description The latest grant and the latest opt-out of each purpose. */
            consents: components["schemas"]["ExposedConsentBody"][];
            /** @description The conversations, tickets, promises and feedback. */
            conversations: components["schemas"]["ExposedItemBody"][];
            /** @description The identifiers, `namespace:value`. */
            identifiers: string[];
            /**
             * Format: int64
             * @description The number of all interactions.
             */
            interactions: number;
            /** @description The notes. */
            notes: components["schemas"]["ExposedNoteBody"][];
            /** @description The orders. */
            orders: components["schemas"]["ExposedItemBody"][];
            /** @description The topics of the preferences. */
            preferences: string[];
            /** @description The names of the properties of these orders and conversations, such as `shipping_address`. */
            properties: string[];
            /** @description The names of the traits. */
            traits: string[];
        };
        /** @description An order or a conversation in the profile of another customer. */
        ExposedItemBody: {
            /**
             * @description Its id. Without one, an order has that of its message, and a conversation its channel and
             *     day.
             */
            id: string;
            /** @description The time from which the other profile had it. */
            shownSince: string;
            /** @description The time of its first message. */
            time: string;
        };
        /** @description A note in a report. */
        ExposedNoteBody: {
            /** @description The id of its message. */
            messageId: string;
            /** @description The key that has sent it. */
            source: string;
            /** @description The beginning of its text. */
            text: string;
            /** @description Its time. */
            time: string;
        };
        /** @description The recorded reads of one kind by one reader. */
        ExposingReadBody: {
            /** @description The use case, such as `read_profile`. */
            action: string;
            /** @description The `key` of the customer whom the reader asked for. */
            askedFor?: string | null;
            /** @description Whether the reader is that customer herself: with a token for one customer, or on her page. */
            byCustomer: boolean;
            /** @description Whether the records name the profile. If not, as with an export, only their time tells. */
            certain: boolean;
            /**
             * Format: int64
             * @description The number of reads.
             */
            count: number;
            /** @description The time of the first one. */
            first: string;
            /** @description The id of the access key. That of a customer token is the key that has made it. */
            key: string;
            /** @description The time of the last one. */
            last: string;
            /** @description The segment or other object of a list. */
            object?: string | null;
            /** @description The first few reasons that the reader gave. */
            reasons: string[];
            /** @description The surface. */
            surface: components["schemas"]["Surface"];
        };
        /** @description A trigger that fired for a profile with data of both customers. */
        ExposingTriggerBody: {
            /** @description Whether it is an entry. If not, it is an exit. */
            entered: boolean;
            /** @description The profile id that it had. */
            profileId: string;
            /** @description The name of the segment. Absent if it was deleted long ago. */
            segment?: string | null;
            /** @description Its time. */
            time: string;
        };
        /** @description A webhook that was told of a profile with data of both customers. */
        ExposingWebhookBody: {
            /** @description Whether it receives the ids of all changed profiles. If not, it receives triggers. */
            changes: boolean;
            /**
             * Format: int64
             * @description The number of those that it has received.
             */
            delivered: number;
            /** @description The host of its address. It needs the scope `admin`. */
            host?: string | null;
            /** @description The id. */
            id: string;
            /** @description The segments of the triggers that were for it. */
            segments: string[];
            /**
             * Format: int64
             * @description The number of those that wait, or are dead letters.
             */
            undelivered: number;
        };
        /** @description The cause of the beginning or the end of a period. */
        ExposureCauseBody: {
            /** @enum {string} */
            kind: "message";
            /** @description The message. */
            message: components["schemas"]["SinceBody"];
        } | {
            fact?: components["schemas"]["FactBody"] | null;
            /** @enum {string} */
            kind: "fact";
        } | {
            fact?: components["schemas"]["FactBody"] | null;
            /** @enum {string} */
            kind: "undo";
        } | {
            /**
             * Format: int32
             * @description The epoch of the new rules.
             */
            epoch: number;
            /** @enum {string} */
            kind: "rules";
        };
        /** @description A period in which a profile had data of both customers. */
        ExposurePeriodBody: {
            /** @description The cause of its beginning. */
            began: components["schemas"]["ExposureCauseBody"];
            ended?: components["schemas"]["ExposureCauseBody"] | null;
            /**
             * @description Whether the two were one profile. If not, one had some messages of the other, such as the
             *     calls from a number that had changed hands.
             */
            merged: boolean;
            /** @description The ids that the profile had. */
            profileIds: string[];
            /** @description The rule of the link between the two, as an explanation names it. */
            rule?: string | null;
            /** @description Its beginning. That by a message is the time of its receipt, and not of its event. */
            since: string;
            /** @description The identifier that both were seen with, if the link went through one. */
            through?: string | null;
            /** @description Its end. Absent if the report cannot find it. */
            until?: string | null;
        };
        /** @description A value of a facet. */
        FacetValue: {
            /**
             * Format: int64
             * @description The number of matching customers with this value.
             */
            count: number;
            /** @description The value. */
            value: string;
        };
        /** @description A stored fact. */
        FactBody: {
            /** @description The first key. */
            a: string;
            /** @description The author. */
            author: string;
            /** @description The second key. */
            b: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "must_link";
            /** @description The reason. */
            reason: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The first key. */
            a: string;
            /** @description The author. */
            author: string;
            /** @description The second key. */
            b: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "never_link";
            /** @description The reason. */
            reason: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @description The identifier. */
            key: string;
            /** @enum {string} */
            kind: "block";
            /** @description The reason. */
            reason: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @description The identifier. */
            key: string;
            /** @enum {string} */
            kind: "split";
            /** @description The reason. */
            reason: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "revoke";
            /** @description The reason. */
            reason: string;
            /** @description The name of the write key or import. */
            source: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @description An identifier in the message. */
            key: string;
            /** @enum {string} */
            kind: "revoke_message";
            /** @description The message id. */
            message: string;
            /** @description The reason. */
            reason: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            effect?: components["schemas"]["RevocationBody"] | null;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "revoke_statements";
            /** @description The reason. */
            reason: string;
            /** @description The name of the key, such as that of an agent. */
            source: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "safeguard";
            /** @description The reason. */
            reason: string;
            /** @description The decision. */
            safeguard: components["schemas"]["SafeguardBody"];
            /** @description The time of the statement, RFC 3339. */
            time: string;
        } | {
            /** @description The author. */
            author: string;
            effect?: components["schemas"]["RevocationBody"] | null;
            /** @description The start of the period in which they were received, RFC 3339. */
            from: string;
            /** @description The id, which is needed to undo the fact. */
            id: string;
            /** @enum {string} */
            kind: "revoke_opt_outs";
            /** @description The reason. */
            reason: string;
            /** @description The name of the write key. */
            source: string;
            /** @description The time of the statement, RFC 3339. */
            time: string;
            /** @description Its end, which is not included. The default and the latest one is now. */
            to?: string | null;
        };
        /** @description The statement of a fact. */
        FactStatement: {
            /** @description The first key. */
            a: string;
            /** @description The second key. */
            b: string;
            /** @enum {string} */
            kind: "must_link";
        } | {
            /** @description The first key. */
            a: string;
            /** @description The second key. */
            b: string;
            /** @enum {string} */
            kind: "never_link";
        } | {
            /** @description The identifier. */
            key: string;
            /** @enum {string} */
            kind: "block";
        } | {
            /** @description The identifier. */
            key: string;
            /** @enum {string} */
            kind: "split";
        } | {
            /** @enum {string} */
            kind: "revoke";
            /** @description The name of the write key or import. */
            source: string;
        } | {
            /** @description An identifier in the message. */
            key: string;
            /** @enum {string} */
            kind: "revoke_message";
            /** @description The message id. */
            message: string;
        } | {
            effect?: components["schemas"]["RevocationBody"] | null;
            /** @enum {string} */
            kind: "revoke_statements";
            /** @description The name of the key, such as that of an agent. */
            source: string;
        } | {
            /** @enum {string} */
            kind: "safeguard";
            /** @description The decision. */
            safeguard: components["schemas"]["SafeguardBody"];
        } | {
            effect?: components["schemas"]["RevocationBody"] | null;
            /** @description The start of the period in which they were received, RFC 3339. */
            from: string;
            /** @enum {string} */
            kind: "revoke_opt_outs";
            /** @description The name of the write key. */
            source: string;
            /** @description Its end, which is not included. The default and the latest one is now. */
            to?: string | null;
        };
        /** @description A field of a condition among the customers that a preview has evaluated. */
        FieldCoverageBody: {
            /**
             * Format: int64
             * @description The number of those who have the field.
             */
            customers: number;
            /**
             * Format: int64
             * @description The number of evaluated customers.
             */
            evaluated: number;
            /** @description The kind, such as `trait`, `event` or `property`. */
            kind: string;
            /** @description The name in the condition. */
            name: string;
            /** @description The most similar name that customers have, if none has this one. */
            nearest?: string | null;
            /**
             * Format: int64
             * @description The number of values that could not be compared, such as `many` with a number.
             */
            notCompared: number;
            /** @description The place of its leaf in the definition, as a JSON pointer. */
            pointer: string;
        };
        /** @description A fitted BG/NBD model of orders. */
        ForecastBody: {
            /** @description The parameters that have reached a bound of the fit. */
            atBounds?: string[];
            /**
             * Format: int64
             * @description The customers with an order.
             */
            customers: number;
            holdout?: components["schemas"]["HoldoutBody"] | null;
            /** @description The parameters `r`, `alpha`, `a` and `b`, for times in weeks. */
            parameters: {
                [key: string]: number;
            };
            /** @description The last day. */
            until: string;
            /** @description The reasons to doubt the forecast, in words. */
            warnings?: string[];
        };
        /** @description The orders to which the forecast is fitted. */
        ForecastRequest: {
            /**
             * Format: int32
             * @description The last days, on which a fit to the earlier ones is tested; by default half of all, and at
             *     most 365.
             */
            holdoutDays?: number | null;
            /** @description The last day; by default that of the last order. */
            until?: string | null;
        };
        /** @description A piece of a value. */
        Fragment: {
            /** @description Whether it matches the query. */
            matches?: boolean;
            /** @description The text. */
            text: string;
        };
        /** @description A value that matches the query. */
        Highlight: {
            /** @description The field, such as `name`, `email` or `traits.city`. */
            field: string;
            /** @description The value in pieces. A long one is shortened around the first match. */
            fragments: components["schemas"]["Fragment"][];
        };
        /** @description A hit of a search in a timeline. */
        HitBody: {
            /** @description The interaction that was found. */
            passage: components["schemas"]["PassageBody"];
            /** @description Its replies, and the interactions that share an id with it, oldest first. */
            related: components["schemas"]["PassageBody"][];
            /**
             * Format: int32
             * @description The relevance, in percent of that of the best hit.
             */
            score: number;
        };
        /** @description The test of a forecast on days that its fit has not seen. */
        HoldoutBody: {
            /**
             * Format: int64
             * @description Their real orders.
             */
            actual: number;
            /**
             * Format: int64
             * @description The customers with an order before them.
             */
            customers: number;
            /**
             * Format: int32
             * @description The number of these days.
             */
            days: number;
            /**
             * Format: double
             * @description The mean absolute error of the orders of a customer.
             */
            mae?: number | null;
            /** @description The parameters of the fit to the earlier days. */
            parameters: {
                [key: string]: number;
            };
            /**
             * Format: double
             * @description The predicted orders of all customers.
             */
            predicted?: number | null;
        };
        /** @description An identifier. */
        IdentifierBody: {
            /** @description Whether interactions are stored under this identifier. Only with `verbose`. */
            anchor?: boolean | null;
            /** @description The matching key, if it differs from the value. Only with `verbose`. */
            matchingKey?: string | null;
            /** @description The namespace, such as `email` or `phone`. */
            namespace: string;
            /** @description The profile id of this identifier, which always resolves. Only with `verbose`. */
            profileId?: string | null;
            /** @description The canonical value. */
            value: string;
        };
        /** @description The stored messages of a run. A run without any is not listed. */
        ImportRunBody: {
            /** @description The receipt of its first message, RFC 3339. */
            began: string;
            /** @description Those numbers for up to eight events or types of messages. */
            events: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description The number of its messages.
             */
            messages: number;
            /** @description The id, with which it is undone. */
            run: string;
            /** @description The name of the snapshot that it has brought into step. */
            snapshot?: string | null;
            /** @description The name of the token or key that has sent it. */
            source: string;
        };
        /** @description The runs in a part of the workspace. */
        ImportRunsBody: {
            /** @description The `page` of the next request. */
            next?: string | null;
            /** @description The runs, latest first. A run can be on several pages, whose counts add up. */
            runs: components["schemas"]["ImportRunBody"][];
        };
        /** @description The effect of one step of an undo. */
        ImportUndoBody: {
            /**
             * Format: int64
             * @description The messages that this step has deleted, or would delete.
             */
            messages: number;
            /** @description The `page` of the next step. The undo is complete without one. */
            next?: string | null;
            /**
             * Format: int64
             * @description Those of them with a refusal, which stays.
             */
            refusing: number;
            /**
             * Format: int64
             * @description The messages of the run that stay, because another run has stated them too.
             */
            shared: number;
        };
        /** @description One step of an undo. */
        ImportUndoRequest: {
            /** @description Whether the step only counts. */
            dryRun?: boolean;
            /** @description The `next` of the previous step. */
            page?: string | null;
        };
        /** @description An interaction. */
        InteractionBody: {
            annotation?: components["schemas"]["AnnotationBody"] | null;
            /** @description The channel, such as `web`, `store` or `call`. */
            channel: string;
            /** @description The context. */
            context?: {
                [key: string]: unknown;
            };
            /** @description The name of the event. */
            event?: string | null;
            /** @description The identifiers, each `namespace:value`. */
            identifiers: string[];
            /** @description The message id, given or derived. */
            messageId: string;
            /** @description Corrections that the node made to the message. */
            notes?: components["schemas"]["Note"][];
            /**
             * @description Whether an order or refund counts because its source is in the list of order sources.
             *     Without such a list, it is `true` for an imported order, and absent otherwise.
             */
            orderSource?: boolean | null;
            /** @description The properties. */
            properties?: {
                [key: string]: unknown;
            };
            /** @description The time of receipt, RFC 3339. Absent in exports. */
            received?: string | null;
            /**
             * @description The day of receipt, `2026-01-31`. Only exports have it, for messages with a public key: the
             *     day counts as evidence of identity.
             */
            receivedOn?: string | null;
            /**
             * @description The place among the interactions of this time, as a decimal number of up to 20 digits. The
             *     greater one is later. Only exports have it.
             */
            sequence?: string | null;
            /** @description The write key or import that sent the message. */
            source: string;
            /** @description The time of the interaction, RFC 3339. */
            time: string;
            /** @description The traits. */
            traits?: {
                [key: string]: unknown;
            };
            /**
             * @description The trust in the message: `public`, `verified` (a public message that proved its login) or
             *     `server`.
             */
            trust: string;
            /** @description The type: `identify`, `track`, `page`, `screen`, `group` or `alias`. */
            type: string;
            /**
             * @description The members that the caller may not see, or sees in part. Only exports have it: elsewhere,
             *     the page or the profile has the list.
             */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description A confidence interval, in the unit of its measure. */
        IntervalBody: {
            /**
             * Format: double
             * @description The upper end.
             */
            high: number;
            /**
             * Format: double
             * @description The lower end.
             */
            low: number;
        };
        /** @description The journey of a population. */
        JourneyBody: {
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The stages in their order: the measure `stages` by `stage`. */
            stages: components["schemas"]["JourneyStageBody"][];
            /** @description The touchpoints, worst first: by their friction events and detractors for a touch. */
            touchpoints: components["schemas"]["TouchpointBody"][];
            /** @description The steps between stages: the measure `transitions` by `stage`, with keys `from>to`. */
            transitions: components["schemas"]["JourneyStepBody"][];
            /** @description The differences between the period and the requested one, in words. */
            warnings?: string[];
        };
        /** @description A stage of the journey. */
        JourneyStageBody: {
            /**
             * Format: int64
             * @description The customers in it.
             */
            customers: number;
            /** @description The name. */
            name: string;
        };
        /** @description The steps from one stage to another. */
        JourneyStepBody: {
            /**
             * Format: int64
             * @description The number of steps.
             */
            count: number;
            /** @description The earlier stage. */
            from: string;
            /** @description The later stage. */
            to: string;
        };
        /** @description Days on which an asset keeps its owner. */
        KeptPeriodBody: {
            /** @description The first day, unless the period has no beginning. */
            first?: string | null;
            /** @description The last day, unless the period has no end. */
            last?: string | null;
            /** @description An identifier of the owner. */
            owner: string;
        };
        /** @description A refusal of one purpose under one identifier. */
        KeptRefusalBody: {
            /** @description The identifier as `namespace:value`. It needs `profiles:read`, and a token without purposes. */
            key?: string | null;
            /** @description The refused purpose. */
            purpose: string;
            /** @description The time of the refusal. */
            time: string;
        };
        /** @description A page of the refusals that remain of an undone run. */
        KeptRefusalsBody: {
            /** @description The `page` of the next request. */
            next?: string | null;
            /** @description The refusals. A page before the last one can be empty. */
            refusals: components["schemas"]["KeptRefusalBody"][];
        };
        /**
         * @description The best evidence that connects the key of a request with its customer.
         * @enum {string}
         */
        KeyLink: "claimed" | "verified" | "server";
        /** @description The last answer to a survey. */
        LastScoreBody: {
            /** @description Its class, such as `detractor`. */
            class: string;
            /** @description Its scale, such as `0-10`. */
            scale: string;
            /**
             * Format: double
             * @description The score.
             */
            score?: number | null;
            /** @description The time. */
            time: string;
        };
        /** @description The lifetime value in one currency. Amounts are decimal strings. */
        LifetimeValueBody: {
            /** @description The mean value of an order. */
            aov?: string | null;
            /** @description The currency. */
            currency: string;
            /** @description The revenue less refunds. */
            historic: string;
            /**
             * Format: int64
             * @description The number of orders.
             */
            orders: number;
            /** @description The expected revenue of the next 365 days, once the forecast is fitted. */
            predicted?: string | null;
        };
        /** @description An accepted link. */
        LinkBody: {
            /** @description The first identifier, `namespace:value`. */
            a: string;
            /** @description The second identifier. */
            b: string;
            /** @description Whether only messages of public keys, which anybody can send, make the link. */
            claimed?: boolean;
            /**
             * Format: int64
             * @description The number of days with evidence.
             */
            days: number;
            /** @description The id of the operator fact that states the link. */
            fact?: string | null;
            /** @description The first day, such as `2026-01-31`. */
            firstDay?: string | null;
            /** @description The last day. */
            lastDay?: string | null;
            /** @description The rule that accepted the link. */
            rule: string;
            /** @description The ids of some messages with the evidence. */
            sampleMessageIds: string[];
            /** @description The time from which on the link holds, and the message that made it. */
            since?: components["schemas"]["SinceBody"];
            /** @description The write keys and imports that sent the evidence. */
            sources: string[];
            /**
             * @description The shared asset, such as a device, if the two never occurred in the same message.
             *     `days` then counts the days of the less frequent pair.
             */
            through?: string | null;
            /** @description Whether this is the weakest link of the path. */
            weakest: boolean;
        };
        /** @description The profile or the error of one key. Exactly one of them is present. */
        LookupAnswer: {
            /**
             * @description The values of the workspace for topics without a preference. They need `preferences` in
             *     `fields`, or a `topic` or `scope`. An unknown customer has them, too.
             */
            defaults?: {
                [key: string]: unknown;
            };
            error?: components["schemas"]["ErrorDetail"] | null;
            /** @description The key, as in the request. */
            key: string;
            profile?: components["schemas"]["ProfileBody"] | null;
        };
        /** @description The result of a batch lookup. */
        LookupBody: {
            /** @description One answer per key, in the order of the request. */
            answers: components["schemas"]["LookupAnswer"][];
        };
        /** @description A batch lookup of up to 1,000 keys with the same options. */
        LookupRequest: {
            /** @description A position that the response must include. */
            after?: string | null;
            /** @description The sections to return; by default all of them. */
            fields?: string[] | null;
            /** @description The number of latest interactions to return with each profile. */
            interactions?: number;
            /** @description The keys, each `namespace:value` or a profile id. */
            keys: string[];
            /** @description Whether a key needs proof. It can also be a parameter. */
            proof?: boolean | null;
            /** @description The purpose of the read. It can also be a parameter. */
            purpose?: string | null;
            /**
             * @description The situation, as scopes separated by commas, narrowest first. Each topic of the preferences
             *     then has only the values in force.
             */
            scope?: string | null;
            /** @description The only topics of the preferences, separated by commas. */
            topic?: string | null;
            /** @description Whether to return the source and time of each trait. */
            verbose?: boolean;
        };
        /** @description A customer who may be a person. */
        MatchBody: {
            hold?: components["schemas"]["MergeHoldBody"] | null;
            /** @description The parts of the score. */
            parts: components["schemas"]["MatchPartBody"][];
            /** @description The customer. */
            profile: components["schemas"]["ComparedProfileBody"];
            /**
             * Format: double
             * @description The probability that this is the person.
             */
            score: number;
        };
        /** @description The customers who may be a person. */
        MatchesBody: {
            /** @description The traits of the request that were not compared: unknown, unreadable or hidden ones. */
            ignored: string[];
            /** @description The customers, the most likely first. */
            matches: components["schemas"]["MatchBody"][];
            /** @description The fields that a purpose or a mask restricts. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /**
         * @description How closely customers match the words of a query.
         *
         *     A search is repeated with more tolerance if it finds fewer than ten customers. With four words,
         *     one customer is enough.
         * @enum {string}
         */
        Matching: "exact" | "similar" | "partial";
        /** @description A part of a score. The sum of the weights is the binary logarithm of the odds. */
        MatchPartBody: {
            /** @description A field such as `last_name`, or `prior`, or `household` for what relatives share, too. */
            field: string;
            /** @description The agreement of a field: `equal`, `variant`, `typo`, `similar`, `partial` or `different`. */
            level?: string | null;
            /**
             * Format: double
             * @description The weight in bits.
             */
            weight: number;
        };
        /** @description The traits of a person to find. */
        MatchRequest: {
            /**
             * Format: double
             * @description The lowest probability, 0.05 to 1; by default 0.05.
             */
            above?: number | null;
            /** @description The number of customers, 1 to 50; by default 10. */
            limit?: number | null;
            /** @description The traits, as in an `identify` message. */
            traits: {
                [key: string]: unknown;
            };
        };
        /** @description A matter. */
        MatterBody: {
            /** @description The latest agent. */
            agent?: string | null;
            /** @description The channel of its first message. */
            channel: string;
            /** @description Whether this key is public, so that anybody can have sent it. */
            claimed?: boolean;
            /** @description The time of its end, RFC 3339. */
            closedAt?: string | null;
            /** @description The other properties as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The due time, RFC 3339, or a UTC day such as `2026-01-31`. */
            dueAt?: string | null;
            /**
             * @description The id, given or made. In place of a masked id stands a pseudonym, which a statement accepts
             *     too.
             */
            id: string;
            /** @description The topic that a language model has inferred, if no message names one. */
            inferredTopic?: string | null;
            /** @description The kind. */
            kind: components["schemas"]["MatterKind"];
            /** @description The latest step in one word, such as `escalated` or `solved`. */
            lastStep: string;
            /** @description The time of the opening, RFC 3339. Absent if no message reports it. */
            openedAt?: string | null;
            /** @description Whether it is open and past its due time. */
            overdue: boolean;
            /**
             * Format: int64
             * @description The number of times that it was opened again.
             */
            reopened: number;
            /** @description The write key or import of this message. */
            source: string;
            /** @description The state. */
            state: components["schemas"]["MatterState"];
            /** @description The promise, or the subject. */
            subject?: string | null;
            /** @description The words of the opening. */
            text?: string | null;
            /** @description The words or the reason of the latest further step. */
            update?: string | null;
            /** @description The time of the latest step, RFC 3339. */
            updatedAt: string;
            /** @description The time since which the customer waits for a reply, RFC 3339. */
            waitingSince?: string | null;
            /** @description The thread of a ticket: the first text of the customer and the latest texts, oldest first. */
            words?: components["schemas"]["WordsBody"][];
            /**
             * Format: int64
             * @description The number of other texts. The timeline has them.
             */
            wordsLeftOut?: number;
        };
        /**
         * @description The kind of a matter.
         * @enum {string}
         */
        MatterKind: "promise" | "ticket" | "feedback";
        /** @description A page of the matters of a customer: open ones first, then by their latest change. */
        MattersPage: {
            /** @description The ids of up to 32 profiles that are left out, because only a page connects them. */
            claims?: string[];
            /** @description The canonical profile id. */
            id: string;
            /** @description The entries. */
            matters: components["schemas"]["MatterBody"][];
            /** @description The token of the next page, for the parameter `page`. Absent on the last page. */
            next?: string | null;
            /** @description Whether the key only claims a customer, and so gives only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description With `tally`, the count and the sums of all pages. */
            tally?: components["schemas"]["TallyBody"];
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /** @description The number of entries on all pages. */
            total: number;
            /** @description Whether older messages are missing, because a limit was reached. */
            truncated?: boolean;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /**
         * @description The state of a matter.
         * @enum {string}
         */
        MatterState: "open" | "closed";
        /** @description A measure of a population. */
        MeasureBody: {
            /** @description The other currencies or scales with data. */
            alsoIn?: string[];
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The parts of `n` by class, such as `detractor`. */
            classes?: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description The number of customers that it rests on.
             */
            customers: number;
            /**
             * Format: int64
             * @description The denominator.
             */
            den: number;
            /** @description The first day, if the period has one. */
            from?: string | null;
            /** @description The groups of `by`. */
            groups?: components["schemas"]["MeasureGroupBody"][];
            /**
             * Format: int64
             * @description The groups that are left out: agents with an `n` below 5, and names that a mask hides.
             */
            hiddenGroups: number;
            /**
             * Format: int64
             * @description The number of its terms whose value or topic a language model has inferred, if any.
             */
            inferred?: number | null;
            interval?: components["schemas"]["IntervalBody"] | null;
            /**
             * Format: int64
             * @description The scores that are left out, because they are outside their scale.
             */
            leftOut: number;
            /** @description The currency or scale. Several are never mixed. */
            measuredIn?: string | null;
            /**
             * Format: int64
             * @description The number of answers, orders, conversations or customers that it rests on.
             */
            n: number;
            /** @description The name. */
            name: string;
            /**
             * Format: double
             * @description The exact numerator.
             */
            num?: number | null;
            previous?: components["schemas"]["PreviousBody"] | null;
            /** @description The meaning. */
            says: string;
            /** @description The time zone of the days, such as `UTC` or `Europe/Berlin`. */
            timeZone?: string | null;
            /** @description The last day. */
            to: string;
            /** @description Whether a limit on the groups, or on the interactions of a customer, was reached. */
            truncated?: boolean;
            /** @description The unit of the value. */
            unit: string;
            /**
             * Format: double
             * @description The value. Null without data.
             */
            value?: number | null;
            /** @description The differences between the period and the requested one, in words. */
            warnings?: string[];
        };
        /** @description A measure of one group. */
        MeasureGroupBody: {
            /** @description The parts of `n` by class, such as `detractor`. */
            classes?: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description The number of customers that it rests on.
             */
            customers: number;
            /**
             * Format: int64
             * @description The denominator.
             */
            den: number;
            /**
             * Format: int64
             * @description The number of its terms whose value or topic a language model has inferred, if any.
             */
            inferred?: number | null;
            interval?: components["schemas"]["IntervalBody"] | null;
            /** @description The day, channel, touchpoint or other value that the group shares. */
            key: string;
            /**
             * Format: int64
             * @description The number of answers, orders, conversations or customers that it rests on.
             */
            n: number;
            /**
             * Format: double
             * @description The exact numerator.
             */
            num?: number | null;
            /**
             * Format: double
             * @description The value. Null without data.
             */
            value?: number | null;
        };
        /** @description All measures that the caller may read. */
        MeasuresBody: {
            /** @description The measures, without groups. */
            measures: components["schemas"]["MeasureBody"][];
        };
        /** @description A page of the customers of a segment or of a measure. */
        MembersBody: {
            /** @description The bounds that the evaluation has reached. */
            bounds?: components["schemas"]["EvaluationBound"][];
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The fields that the condition names. Only in a preview. */
            fields?: components["schemas"]["FieldCoverageBody"][];
            /** @description The customers, in a fixed order. */
            members: components["schemas"]["SegmentMemberBody"][];
            /** @description The token of the next page, if there is one. */
            next?: string | null;
            /** @description The position that the page includes. */
            position?: string | null;
            /** @description Whether `total` is an estimate from a sample. Only in a preview. */
            sampled?: boolean;
            /**
             * Format: int64
             * @description The number of customers on all pages.
             */
            total: number;
            /** @description Whether some customers have more interactions, or need more work, than an evaluation allows. */
            truncated?: boolean;
            /** @description The names that no customer has, the values that were not compared, or a changed period. */
            warnings?: string[];
        };
        /** @description The reason why a customer is a member of a segment, or is none. */
        MembershipBody: {
            /** @description The bounds that the evaluation has reached. */
            bounds?: components["schemas"]["EvaluationBound"][];
            /** @description The single conditions of the definition. */
            conditions: components["schemas"]["ConditionBody"][];
            /** @description The profile id. */
            id: string;
            /** @description Whether the condition holds. */
            member: boolean;
            /** @description The earliest time at which the result can change without a message. */
            nextChange?: string | null;
            /** @description The name of the segment. */
            segment: string;
            /** @description Whether the customer has more interactions, or needs more work, than an evaluation allows. */
            truncated?: boolean;
        };
        /**
         * @description A link that has joined an identifier with a customer, or a change in which profiles exchanged
         *     identifiers.
         */
        MergeBody: {
            /** @description The cause. */
            cause: components["schemas"]["ChangeCause"];
            /** @description The signs that the merge may join two people, the gravest first. */
            doubts?: components["schemas"]["MergeDoubt"][];
            /** @description The id of the fact that an operator stated or undid. */
            fact?: string | null;
            /**
             * @description The keys for the `never_link` that ends the merge. Absent if the merge has ended, or if
             *     identifiers are masked.
             */
            keys?: string[] | null;
            /** @description The kind: `merged`, `split` or `regrouped`. */
            kind: components["schemas"]["ChangeKind"];
            link?: components["schemas"]["LinkBody"] | null;
            /** @description The name of the customer and that of the joined identifier, if they differ. */
            names?: string[] | null;
            /** @description The new profiles, at most 20. */
            new: components["schemas"]["MergedProfileBody"][];
            /**
             * @description The previous profiles, at most 20. A joined identifier has an id even if it never had a
             *     profile of its own.
             */
            old: components["schemas"]["MergedProfileBody"][];
            /** @description Of a split: the ids of two customers whom it has separated, for the report of a wrong merge. */
            separated?: string[] | null;
            /**
             * @description The time of the fact or of its undo, or else that of the earliest message of the link.
             *     Absent if it is unknown.
             */
            time?: string | null;
            /** @description Whether profiles are left out. */
            truncated: boolean;
        };
        /**
         * @description A sign that a merge may join two people.
         * @enum {string}
         */
        MergeDoubt: "different_name" | "guest" | "shared_thing";
        /** @description A profile before or after a merge. */
        MergedProfileBody: {
            /** @description The profile id. */
            id: string;
            /** @description Its strongest identifier, `namespace:value`. Absent if no evidence has it any more. */
            key?: string | null;
        };
        /** @description A reason for which a person has to decide, whatever the score. */
        MergeHoldBody: {
            /** @description The same as a sentence. */
            detail: string;
            /** @description The reason, such as `first_names` or `possible_twin`. */
            reason: string;
        };
        /** @description A bulk merge. */
        MergeRunBody: {
            /** @description The key that made it, or `matcher` for an automatic one. */
            author: string;
            /** @description The id. */
            id: string;
            /**
             * Format: int64
             * @description The number of its facts in force.
             */
            links: number;
            /** @description The start, RFC 3339. */
            time: string;
            /**
             * Format: int64
             * @description The number of its undone facts.
             */
            undone: number;
        };
        /** @description A page of merges and splits. */
        MergesBody: {
            /**
             * @description The doubtful merges of the workspace, the gravest doubt first. Then follow the splits and
             *     ended merges that the feed of the node still holds, and then all other merges.
             */
            merges: components["schemas"]["MergeBody"][];
            /** @description The token of the next page. Absent on the last page. */
            next?: string | null;
        };
        /** @description Up to 2,500 messages. */
        MessageBatch: {
            /** @description The messages. */
            batch: components["schemas"]["BatchMessage"][];
            /** @description The `context` of all messages that have none. */
            context?: {
                [key: string]: unknown;
            };
            /** @description The time of the request by the clock of the sender, RFC 3339. */
            sentAt?: string;
            /** @description The write key, if the request has no `Authorization` header. */
            writeKey?: string;
        };
        /**
         * @description The orders and refunds in one currency. Amounts are decimal strings, so that clients do not
         *     round them.
         */
        MoneyBody: {
            /**
             * Format: int64
             * @description The number of cancelled orders, which are in no other figure.
             */
            cancelled?: number;
            /**
             * Format: int64
             * @description The number of further orders that do not count, because the orders of other sources count.
             */
            claimed?: number;
            /**
             * Format: int64
             * @description The number of orders.
             */
            orders: number;
            /** @description The total of the refunds. */
            refunded: string;
            /**
             * Format: int64
             * @description The number of refunds.
             */
            refunds: number;
            /** @description The total of the orders, such as `129.90`. */
            revenue: string;
        };
        /** @description A new webhook. */
        NewWebhookBody: {
            /**
             * @description The segments whose triggers it receives, or `*` for all. Without any, it receives the
             *     changes of customers instead.
             */
            segments?: string[];
            /** @description The address that receives the messages, such as `https://shop.example.com/hooks/customers`. */
            url: string;
        };
        /**
         * @description A correction that the node made to an accepted message, or a part without effect.
         * @enum {string}
         */
        Note: "time_clamped" | "time_dropped" | "value_dropped" | "fact_not_taken" | "id_derived" | "id_reused" | "placeholder_dropped" | "identity_unverified" | "no_op" | "kept_apart" | "time_corrected" | "time_doubtful" | "revoked" | "reduced";
        /** @description A customer in the queue of opt-outs, with their oldest such message. */
        OptOutEntryBody: {
            /** @description The channel. */
            channel: string;
            /** @description Whether only a public key has reported it. */
            claimed?: boolean;
            /** @description The customer. */
            customer: components["schemas"]["SegmentMemberBody"];
            /**
             * @description The purposes to refuse if it is one: those of each medium that the words name, or else of
             *     their channel, or else `marketing`.
             */
            purposes?: string[];
            /** @description The time of the message. */
            since: string;
            /**
             * Format: int64
             * @description The number of their messages in this queue.
             */
            tasks: number;
            /** @description The words that read like an opt-out. */
            text: string;
        };
        /** @description The size of the queue of opt-outs, and a page of it. */
        OptOutsBody: {
            /**
             * Format: int32
             * @description The progress in thousandths, while some customers are not evaluated yet.
             */
            building?: number | null;
            /**
             * Format: int64
             * @description The number of customers.
             */
            customers: number;
            /** @description The customers, by their oldest messages. */
            entries: components["schemas"]["OptOutEntryBody"][];
            /** @description The `page` of the next request, if there are more customers. */
            next?: string | null;
            /**
             * Format: int64
             * @description The number of their messages.
             */
            tasks: number;
            /** @description Whether some customers have more interactions than an evaluation reads. */
            truncated?: boolean;
        };
        /** @description An order: all messages of a customer with one order id. Each renewal is an order of its own. */
        OrderBody: {
            /** @description The amount, such as `129.90`. */
            amount?: string | null;
            /** @description The channel on which it was placed. */
            channel: string;
            /** @description Whether only sources whose orders do not count have reported it. */
            claimed?: boolean;
            /** @description Whether it is among the orders and the revenue of the profile. */
            counted: boolean;
            /** @description The currency. */
            currency?: string | null;
            /** @description The order id. An order or a refund without one stands alone. */
            id?: string | null;
            /** @description The way in which ambiguous messages were counted, in words. */
            note?: string | null;
            /** @description The parcels. */
            parcels: components["schemas"]["ParcelBody"][];
            /** @description The time at which it was placed, RFC 3339. Absent if no message reports this. */
            placedAt?: string | null;
            /** @description The products. */
            products: components["schemas"]["ProductBody"][];
            /** @description The sum of its refunds in its currency. */
            refunded?: string | null;
            /** @description The write key or import that reported this. */
            source: string;
            /** @description The state. */
            state: components["schemas"]["OrderState"];
            /** @description The latest steps, oldest first. */
            steps: components["schemas"]["OrderStepBody"][];
            /** @description Whether it is pending, failed or unavailable, and therefore no revenue. */
            unpaid?: boolean;
            /** @description The time of the latest step, RFC 3339. */
            updatedAt: string;
        };
        /** @description A page of the orders of a customer, latest change first. */
        OrdersPage: {
            /** @description The ids of up to 32 profiles that are left out, because only a page connects them. */
            claims?: string[];
            /** @description The canonical profile id. */
            id: string;
            /** @description The token of the next page, for the parameter `page`. Absent on the last page. */
            next?: string | null;
            /** @description The entries. */
            orders: components["schemas"]["OrderBody"][];
            /** @description Whether the key only claims a customer, and so gives only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description With `tally`, the count and the sums of all pages. */
            tally?: components["schemas"]["TallyBody"];
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /** @description The number of entries on all pages. */
            total: number;
            /** @description Whether older messages are missing, because a limit was reached. */
            truncated?: boolean;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /**
         * @description The state of an order.
         * @enum {string}
         */
        OrderState: "placed" | "paid" | "updated" | "shipped" | "partially_delivered" | "delivered" | "partially_refunded" | "refunded" | "cancelled";
        /** @description A step of an order. */
        OrderStepBody: {
            /** @description The other properties as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The products, if the step is about some of those in the order. */
            products?: components["schemas"]["ProductBody"][];
            /** @description The reason. */
            reason?: string | null;
            /** @description The kind of step. Every refund is `refunded`. */
            state: components["schemas"]["OrderState"];
            /** @description The time, RFC 3339. */
            time: string;
        };
        /** @description A parcel. */
        ParcelBody: {
            /** @description The carrier. */
            carrier?: string | null;
            /** @description The tracking number. */
            number: string;
            /** @description `shipped` or `delivered`, or `placed` while it has only its number. */
            state: components["schemas"]["OrderState"];
        };
        /** @description An interaction in a readable form. Long texts are cut to the part that fits the search. */
        PassageBody: {
            /** @description The agent, unless the customer speaks. */
            agent?: string | null;
            /** @description The channel. */
            channel: string;
            /** @description Whether this key is public, so that anybody can have sent it. */
            claimed?: boolean;
            /** @description The id of the conversation or ticket. */
            conversation?: string | null;
            /** @description Other properties and traits as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The name of the event, or else the type of the message. */
            event: string;
            /** @description Whether it is a note that the customer has not seen. */
            internal?: boolean;
            /** @description The names of the details that have a word of the search. */
            matched?: string[];
            /** @description The message id. */
            messageId: string;
            /** @description The write key or import. */
            source: string;
            speaker?: components["schemas"]["Side"] | null;
            /** @description The text, without markup and quoted mails. */
            text?: string | null;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /** @description The sentiment of a conversation, from -1 to 1. */
        PeakEndBody: {
            /**
             * Format: double
             * @description The last score.
             */
            end: number;
            /** @description Whether a language model has inferred one of the scores. */
            inferred?: boolean;
            /**
             * Format: double
             * @description The score of the greatest strength. Of two, the negative one.
             */
            peak: number;
            /**
             * Format: double
             * @description The mean of both.
             */
            peakEnd: number;
        };
        /** @description The measured facts about the members of a segment. */
        PersonaBody: {
            /** @description The members by their last answers, such as `nps promoter`, most first. */
            answers: components["schemas"]["CountBody"][];
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The members by category of their orders, most first. */
            categories: components["schemas"]["CountBody"][];
            /** @description The members by preferred channel, most first. */
            channels: components["schemas"]["CountBody"][];
            /** @description The members by cause of friction, most first. */
            friction: components["schemas"]["CountBody"][];
            /**
             * Format: int64
             * @description The number of members that the counts below are taken from.
             */
            sample: number;
            /** @description Its description. */
            says?: string;
            /** @description The name of the segment. */
            segment: string;
            /**
             * Format: int64
             * @description The number of members.
             */
            total: number;
        };
        /** @description A score with its reasons. */
        PointsBody: {
            /** @description The reasons. */
            reasons: components["schemas"]["PointsReasonBody"][];
            /**
             * Format: int32
             * @description The sum of the points, at most 100.
             */
            score: number;
        };
        /** @description A reason of a score. */
        PointsReasonBody: {
            /** @description Whether it rests on a value that a language model has inferred. */
            inferred?: boolean;
            /** @description The stable name. */
            name: string;
            /**
             * Format: int32
             * @description Its points.
             */
            points: number;
            /** @description The reason in words. */
            says: string;
        };
        /** @description A preference of a customer. */
        PreferenceBody: {
            claimed?: components["schemas"]["ClaimedPreference"] | null;
            confidence?: components["schemas"]["Thousandths"] | null;
            /** @description The time of expiry, RFC 3339. */
            expiresAt?: string | null;
            /** @description The scope, such as a brand. Absent if the preference applies everywhere. */
            scope?: string | null;
            /** @description Whether the customer can have several values of this topic. Each of them is a preference. */
            several?: boolean;
            /** @description The write key or import that sent the value. */
            source: string;
            /** @description Whether the customer stated the preference. Otherwise it was inferred. */
            stated: boolean;
            /** @description The time of the value, RFC 3339. */
            time: string;
            /** @description The topic. */
            topic: string;
            /** @description The preferred value. */
            value: unknown;
        };
        /** @description A preference that a customer has, or seems to have. */
        PreferenceRequest: {
            /**
             * Format: double
             * @description The confidence, from 0 to 1; by default 1, or 0.5 if inferred.
             */
            confidence?: number | null;
            /** @description The time of expiry, RFC 3339. */
            expiresAt?: string | null;
            /** @description Whether the preference was inferred. By default the customer has stated it. */
            inferred?: boolean;
            /**
             * @description The brand, channel or category to which the preference applies. Without one it applies
             *     everywhere.
             */
            scope?: string | null;
            /**
             * @description Whether the customer can have several values of this topic, such as hobbies. The value is
             *     then added to the others.
             */
            several?: boolean;
            /** @description The preferred value. */
            value: unknown;
        };
        /** @description The preferences and consents in force. */
        PreferencesBody: {
            /** @description The ids of up to 32 profiles that only a page connects with this one. They are left out. */
            claims?: string[];
            /** @description The computed traits by name, if they were requested. */
            computed?: {
                [key: string]: unknown;
            } | null;
            /** @description The granted and refused purposes. */
            consents: components["schemas"]["ConsentBody"][];
            /** @description The values of the workspace for topics without a preference. */
            defaults?: {
                [key: string]: unknown;
            };
            /** @description The profile id. Absent for a customer that is unknown. */
            id?: string | null;
            /** @description The link of the key. An unknown customer has none. */
            link?: components["schemas"]["KeyLink"];
            /** @description Whether the key only claims a customer, so that the response has only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description The preferences by topic and scope. */
            preferences: components["schemas"]["PreferenceBody"][];
            /** @description The names of the segments, if they were requested. */
            segments?: string[] | null;
            /** @description The names of the sections of the profile that are incomplete because they reached a limit. */
            truncated?: string[];
            /**
             * @description The first instant at which time alone can change the response, RFC 3339. Preferences have
             *     it, and lookups with segments or computed traits. It is absent if there is no such instant.
             */
            validUntil?: string | null;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description A measure in the period before the requested one, in the same currency or scale. */
        PreviousBody: {
            /** @description The first day. */
            from: string;
            interval?: components["schemas"]["IntervalBody"] | null;
            /**
             * Format: int64
             * @description The number of answers, orders, conversations or customers that it rests on.
             */
            n: number;
            /** @description The last day. */
            to: string;
            /**
             * Format: double
             * @description The value. Null without data.
             */
            value?: number | null;
        };
        /** @description A product of an order. Numbers are texts, as they were sent. */
        ProductBody: {
            /** @description The category. */
            category?: string | null;
            /** @description The SKU or product id. */
            id?: string | null;
            /** @description The name. */
            name?: string | null;
            /** @description The price of one. */
            price?: string | null;
            /** @description The quantity. */
            quantity?: string | null;
            /** @description The variant, colour or size. */
            variant?: string | null;
        };
        /** @description The profile of a customer. */
        ProfileBody: {
            /** @description The accounts of which the customer is a member, if `fields` has `accounts`. */
            accounts?: components["schemas"]["AccountBody"][] | null;
            activeDays?: components["schemas"]["ActiveDaysBody"] | null;
            /**
             * @description The profile ids of the other identifiers, which always resolve to this profile. Only with
             *     `verbose`.
             */
            aliases?: string[];
            /** @description The time of the traits, preferences and consents, RFC 3339. Only with `as_of`. */
            asOf?: string | null;
            /** @description The number of interactions by channel. */
            channels?: {
                [key: string]: number;
            } | null;
            /** @description The ids of the profiles that only a page connects with the address in the key. */
            claimedBy?: string[];
            /** @description With `accounts`, the ids in `groups` that only public keys have sent. */
            claimedGroups?: string[];
            /** @description The ids of up to 32 profiles that only a page connects with this one. They are left out. */
            claims?: string[];
            /** @description The computed traits by name, if `fields` has `computed`. One without a value is null. */
            computed?: {
                [key: string]: unknown;
            } | null;
            /** @description The granted and refused purposes. */
            consents?: components["schemas"]["ConsentBody"][] | null;
            emotion?: components["schemas"]["EmotionBody"] | null;
            /** @description The number of interactions by event. */
            events?: {
                [key: string]: number;
            } | null;
            /**
             * @description The end of the consent that the purpose needs, RFC 3339. Only for a purpose that does not
             *     see this consent in `consents`.
             */
            expiresAt?: string | null;
            /** @description The groups of the customer, such as companies, with their newest traits. */
            groups?: {
                [key: string]: {
                    [key: string]: unknown;
                };
            } | null;
            /** @description The canonical profile id. */
            id: string;
            /** @description The identifiers, strongest namespace first. */
            identifiers?: components["schemas"]["IdentifierBody"][] | null;
            /** @description The latest interactions, if they were requested. */
            interactions?: components["schemas"]["InteractionBody"][] | null;
            /** @description The number of interactions by type, such as `track` or `page`. */
            kinds?: {
                [key: string]: number;
            } | null;
            /** @description The link of the key. An unknown customer has none. */
            link?: components["schemas"]["KeyLink"];
            measures?: components["schemas"]["CustomerMeasuresBody"] | null;
            /** @description The orders, revenue and refunds by currency. */
            orders?: {
                [key: string]: components["schemas"]["MoneyBody"];
            } | null;
            /** @description Whether the key only claims a customer, so that the response has only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description The preferences by topic and scope. */
            preferences?: components["schemas"]["PreferenceBody"][] | null;
            seen?: components["schemas"]["SeenBody"] | null;
            /** @description The names of the segments, if `fields` has `segments`. */
            segments?: string[] | null;
            sentiment?: components["schemas"]["SentimentBody"] | null;
            stage?: components["schemas"]["StageBody"] | null;
            story?: components["schemas"]["StoryBody"] | null;
            /** @description The survey answers by survey: `nps`, `csat`, `ces`. */
            surveys?: {
                [key: string]: components["schemas"]["SurveyBody"];
            } | null;
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /**
             * @description The rules that have chosen the values of these traits, by name. A trait without one has its
             *     newest value. Only with `verbose`.
             */
            traitRules?: {
                [key: string]: components["schemas"]["TraitRuleBody"];
            };
            /** @description The traits by name: the plain value, or with `verbose` also its source and time. */
            traits?: {
                [key: string]: components["schemas"]["TraitBody"];
            } | null;
            /** @description The names of the sections that are incomplete because they reached a limit. */
            truncated?: string[];
            /**
             * @description The first instant at which time alone can change the response, RFC 3339. Preferences have
             *     it, and lookups with segments or computed traits. It is absent if there is no such instant.
             */
            validUntil?: string | null;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description A customer in a queue, with their oldest task. */
        QueueEntryBody: {
            /** @description The employee who has the matter. */
            agent?: string | null;
            /** @description The channel. */
            channel: string;
            /** @description Whether only a public key has reported it. */
            claimed?: boolean;
            /** @description The customer. */
            customer: components["schemas"]["SegmentMemberBody"];
            /**
             * @description The id of the matter or conversation. A caller who does not see identifiers gets a
             *     pseudonym, which a statement accepts too.
             */
            id?: string | null;
            /** @description The kind of the task. */
            kind: components["schemas"]["TaskKind"];
            /**
             * Format: double
             * @description The score of a detractor.
             */
            score?: number | null;
            /** @description The time of the request or the score, or that from which the promise is overdue. */
            since: string;
            /** @description The subject, or the promise. */
            subject?: string | null;
            /**
             * Format: int64
             * @description The number of their tasks in this queue.
             */
            tasks: number;
            /** @description The first words, or the comment of the score. */
            text?: string | null;
        };
        /**
         * @description A queue. Its customers are those for whom a measure of conditions holds.
         * @enum {string}
         */
        QueueName: "waiting" | "overdue" | "detractors";
        /** @description The sizes of the queues, and a page of one of them. */
        QueuesBody: {
            /**
             * Format: int32
             * @description The progress in thousandths, while some customers are not evaluated yet.
             */
            building?: number | null;
            /** @description The customers of the named queue, by their oldest tasks. */
            entries: components["schemas"]["QueueEntryBody"][];
            /** @description The `page` of the next request, if there are more customers. */
            next?: string | null;
            /** @description The queues whose data the caller may read. */
            queues: components["schemas"]["QueueSizeBody"][];
            /** @description Whether some customers have more interactions than an evaluation reads. */
            truncated?: boolean;
        };
        /** @description The size of a queue. */
        QueueSizeBody: {
            /**
             * Format: int64
             * @description The number of customers.
             */
            customers: number;
            /**
             * Format: int64
             * @description The cases that have left the queue after 30 days without a reply. The measure
             *     `waiting` counts these and the tasks.
             */
            lapsed: number;
            /** @description The queue. */
            name: components["schemas"]["QueueName"];
            /**
             * Format: int64
             * @description The number of their requests, promises or scores.
             */
            tasks: number;
        };
        /** @description A customer with their part in a measure. */
        RankedCustomerBody: {
            /** @description The text of that answer, case or feedback. */
            comment?: string | null;
            /** @description The customer. */
            customer: components["schemas"]["SegmentMemberBody"];
            /** @description The day of the latest answer, order or visit, or of the longest case. */
            day: string;
            /** @description Whether the value rests on one that a language model has inferred. */
            inferred?: boolean;
            /** @description Its currency or scale. */
            measuredIn?: string | null;
            /**
             * Format: int64
             * @description The customer's part of the measure's `n`, or of the class.
             */
            n: number;
            /** @description Its class, or the stage. */
            result?: string | null;
            /**
             * Format: double
             * @description The value, within the period, the group and the class.
             */
            value?: number | null;
        };
        /** @description A page of the sorted customers behind a measure. */
        RankingBody: {
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The customers. Those with equal values or days are in a fixed order. */
            customers: components["schemas"]["RankedCustomerBody"][];
            /** @description The token of the next page, if there is one. */
            next?: string | null;
            /**
             * Format: int64
             * @description The number of customers on all pages.
             */
            total: number;
            /** @description Their unit: `score`, `sentiment`, `seconds`, `days`, `money` or `count`. */
            unit: string;
            /** @description The meaning of the values: `latest`, `longest`, `sum`, `mean`, `count`, `orders` or `none`. */
            values: string;
            /** @description The differences between the period and the requested one, in words. */
            warnings?: string[];
            /**
             * @description The condition of a segment with exactly these customers, if there is one. A period of
             *     `within` without `to` moves on each day.
             */
            when?: unknown;
        };
        /**
         * @description The reason of a rejection. All reasons are permanent, so a retry always fails.
         * @enum {string}
         */
        RejectReason: "invalid_json" | "not_an_object" | "too_large" | "unknown_type" | "invalid_member" | "missing_event" | "missing_identifier" | "invalid_message_id" | "invalid_identifier" | "too_many_identifiers" | "value_over_bound" | "invalid_time" | "not_allowed" | "erased" | "expired";
        /**
         * @description The kind of something that a report could not know.
         * @enum {string}
         */
        ReportGap: "reads_withheld" | "reads_unrecorded" | "audit_dropped" | "audit_expired" | "triggers_expired" | "deliveries_inferred" | "webhook_deleted" | "messages_removed" | "rules_unknown" | "history_differs" | "limit" | "method";
        /** @description Something that a report could not know. */
        ReportGapBody: {
            /** @description The kind. */
            code: components["schemas"]["ReportGap"];
            /** @description The same in words. */
            says: string;
        };
        /** @description The retention of a workspace. */
        RetentionBody: {
            /** @description The start of the latest sweep. Each period ends at this time. */
            asOf?: string | null;
            /** @description The effect of this sweep so far. */
            counts: components["schemas"]["RetentionCounts"];
            /**
             * @description Whether a restore or a jump of the clock has stopped the sweeps. Setting the policy
             *     continues them.
             */
            paused: boolean;
            /** @description The periods. */
            policy: components["schemas"]["RetentionPolicy"];
            /** @description Whether this sweep is unfinished. */
            sweeping: boolean;
        };
        /** @description The effect of a sweep. */
        RetentionCounts: {
            /**
             * Format: int64
             * @description The browsers and devices of idle anonymous profiles that lose interactions.
             */
            anonymous: number;
            /**
             * Format: int64
             * @description The sets of identifiers that lose their last message. Each can split a profile.
             */
            links: number;
            /**
             * Format: int64
             * @description The interactions that are reduced to their statements and identifiers.
             */
            reduced: number;
            /**
             * Format: int64
             * @description The removed interactions.
             */
            removed: number;
        };
        /** @description The periods, each of 1 to 36,500 days. Data without a period is kept. */
        RetentionPolicy: {
            /**
             * Format: int32
             * @description The time without an interaction after which an anonymous profile is removed.
             */
            anonymousDays?: number | null;
            /**
             * Format: int32
             * @description The period of all interactions except those about orders.
             */
            interactionsDays?: number | null;
            /**
             * Format: int32
             * @description The period of orders, shipments, returns and refunds.
             */
            ordersDays?: number | null;
        };
        /** @description The preview of a policy. */
        RetentionPreviewBody: {
            /** @description The effect. */
            counts: components["schemas"]["RetentionCounts"];
            /** @description Whether the counts are extrapolated from a sample, because the workspace is large. */
            estimated: boolean;
        };
        /** @description The effect of revoking the statements of a source on the interactions that were stored then. */
        RevocationBody: {
            /**
             * Format: int64
             * @description The number of interactions that were taken back.
             */
            interactions: number;
            /** @description Whether the work is incomplete. The list of facts shows its progress. */
            pending: boolean;
            /**
             * Format: int64
             * @description The number of refusals of the source. They still count.
             */
            refusalsKept: number;
        };
        /**
         * @description A decision of identity that stays, although the evidence that caused it is removed. It is stored
         *     with keyed hashes, and shown with the identifiers that remain.
         */
        SafeguardBody: {
            /** @description The decision. */
            effect: components["schemas"]["SafeguardEffect"];
            /** @description Of `strand`: the identifier that decides. */
            follows?: string | null;
            /** @description The identifiers, as `namespace:value`. Empty if the caller may not read them. */
            keys: string[];
            /** @description Of `owners`: the days that have an owner, in order. */
            periods?: components["schemas"]["KeptPeriodBody"][];
            /** @description Of `owners` and `anonymous`: the last day whose owner is fixed, `YYYY-MM-DD`. */
            until?: string | null;
        };
        /**
         * @description The decision that a safeguard keeps.
         * @enum {string}
         */
        SafeguardEffect: "apart" | "together" | "foreign" | "shared" | "hub" | "owners" | "anonymous" | "strand";
        /** @description The explanation of a score: ten times the points of the words, and the recency. */
        ScoreExplanation: {
            /**
             * Format: int64
             * @description The recency of the last interaction: 100 now, 50 after 30 days.
             */
            recency: number;
            /**
             * Format: int64
             * @description The score.
             */
            score: number;
            /** @description The words of the query that match. */
            words: components["schemas"]["WordMatch"][];
        };
        /** @description A page of the customers that a search found. */
        SearchBody: {
            /** @description The customers in the requested order. */
            customers: components["schemas"]["CustomerMatch"][];
            /** @description The most frequent values of each requested facet. */
            facets?: {
                [key: string]: components["schemas"]["FacetValue"][];
            };
            /** @description How closely the customers match the words of the query. */
            matching: components["schemas"]["Matching"];
            /** @description The token of the next page. Absent on the last page. */
            next?: string | null;
            /** @description Remarks on the query: a filter that no customer has, or a query that was read as plain text. */
            notes?: string[];
            /**
             * @description The position that the search includes: it finds everything that was written before. Absent
             *     while whole workspaces are indexed.
             */
            position?: string | null;
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /**
             * Format: int64
             * @description The number of all customers that match.
             */
            total: number;
        };
        /** @description The first and last interaction of a customer. */
        SeenBody: {
            /** @description The first and last time by channel. */
            byChannel: {
                [key: string]: components["schemas"]["SpanBody"];
            };
            /** @description The time of the first interaction, RFC 3339. */
            first?: string | null;
            /**
             * Format: int64
             * @description The number of interactions.
             */
            interactions: number;
            /** @description The time of the last act of the customer, RFC 3339. */
            last?: string | null;
        };
        /** @description A segment. */
        SegmentBody: {
            /** @description The bounds that the evaluation has reached. */
            bounds?: components["schemas"]["EvaluationBound"][];
            /**
             * Format: int32
             * @description The progress in thousandths while the node is still evaluating customers. Until then, the
             *     response is incomplete.
             */
            building?: number | null;
            /** @description The name. */
            name: string;
            /** @description A description for people. */
            says?: string;
            /** @description The state on the node that responds. */
            state: components["schemas"]["SegmentState"];
            /**
             * Format: int64
             * @description The number of members.
             */
            total: number;
            /** @description The limits on the transitions that fire. */
            trigger: components["schemas"]["TriggerBody"];
            /**
             * Format: int32
             * @description The number of conditions that it has had. 0 for a stock definition that was never stored.
             */
            version: number;
            /** @description The condition. */
            when: unknown;
        };
        /** @description A customer in a list, as far as the caller may see. */
        SegmentMemberBody: {
            /** @description The email address. */
            email?: string | null;
            /** @description The profile id. */
            id: string;
            /** @description The name. */
            name?: string | null;
            /** @description The time of the entry into the segment, once its transition is recorded. */
            since?: string | null;
            /** @description The user id. */
            userId?: string | null;
        };
        /** @description The definition of a segment. */
        SegmentRequest: {
            /** @description Whether the segment is evaluated; by default true. */
            enabled?: boolean | null;
            /** @description The name. It must be that in the path. */
            name?: string | null;
            /** @description A description for people. */
            says?: string | null;
            trigger?: components["schemas"]["TriggerBody"] | null;
            /** @description The condition. Without one, a known segment keeps all that the request does not name. */
            when?: unknown;
        };
        /** @description The segments of a workspace. */
        SegmentsBody: {
            /** @description The segments that the caller may read, by name. */
            segments: components["schemas"]["SegmentBody"][];
        };
        /**
         * @description The state of a segment.
         * @enum {string}
         */
        SegmentState: "disabled" | "building" | "ready";
        /** @description The sentiment of a customer, from -1 to 1. */
        SentimentBody: {
            /**
             * Format: int64
             * @description The number of measurements.
             */
            count: number;
            /** @description The latest measurement. */
            last: components["schemas"]["SentimentPoint"];
            /**
             * Format: double
             * @description The mean, rounded to a thousandth.
             */
            mean: number;
            /** @description The most negative measurement. */
            mostNegative: components["schemas"]["SentimentPoint"];
            /** @description The most positive measurement. */
            mostPositive: components["schemas"]["SentimentPoint"];
        };
        /** @description A measurement of the sentiment. */
        SentimentPoint: {
            /** @description The id of the message with the measurement. */
            messageId: string;
            /**
             * Format: double
             * @description The score, from -1 to 1.
             */
            score: number;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /**
         * @description The side that speaks.
         * @enum {string}
         */
        Side: "customer" | "agent" | "bot" | "unknown";
        /** @description The beginning of a link: its earliest stored message, or the fact that states it. */
        SinceBody: {
            /** @description The id of the message. Of a link over an asset, it is the one that brought the second end. */
            messageId?: string | null;
            /** @description Whether the link can be older, because earlier messages may be gone or were not searched. */
            orEarlier?: boolean;
            /** @description The time at which the message was received. */
            received?: string | null;
            /** @description The write key or import that sent the message. */
            source?: string | null;
            /** @description The time of the message or of the fact. */
            time?: string | null;
            unknown?: components["schemas"]["UnknownMessage"] | null;
        };
        /** @description The value of a trait with its source and time. */
        SourcedTrait: {
            /** @description The write key or import that sent the value. */
            source: string;
            /** @description The time of the value, RFC 3339. */
            time: string;
            /** @description The value. */
            value: unknown;
        };
        /** @description A first and a last time, RFC 3339. */
        SpanBody: {
            /** @description The first time. */
            first: string;
            /** @description The last time. */
            last: string;
        };
        /** @description The stage of a customer in the journey. */
        StageBody: {
            /** @description The name. */
            name: string;
            /** @description The time at which it began. */
            since: string;
        };
        /** @description A statement about a customer that was stored. */
        StatedBody: {
            /** @description Whether the identifier was unknown. A public key is not told. */
            created?: boolean;
            /**
             * Format: int32
             * @description The number of profiles that a refusal has reached, if its address is shared or claimed.
             */
            customers?: number | null;
            /** @description The reason why the statement has no effect, or the change that the node made to it. */
            detail?: string | null;
            /** @description Whether the statement is in force. If not, `detail` has the reason. */
            effective?: boolean;
            /** @description The id of the matter that the statement has opened, or that it names. */
            matterId?: string | null;
            /** @description The id of the interaction that has the statement. */
            messageId: string;
            /** @description `kept_apart` if a server's statement takes precedence, `revoked` if the source is revoked. */
            notes?: components["schemas"]["Note"][];
            /** @description The position that a read must include to see the statement. */
            position: string;
            /** @description The preferences that the statement has replaced or removed, if the caller may read them. */
            replaced?: components["schemas"]["PreferenceBody"][];
        };
        /** @description A statement about a customer: a note, a preference or a consent. It is never an order. */
        StatementRequest: {
            /** @description The channel; by default `server`. */
            channel?: string | null;
            /** @description Whether an unknown identifier becomes a new customer. By default it is an error. */
            create?: boolean;
            /** @description The name of the event, such as `Promise Made` or `Consent Updated`. */
            event: string;
            /** @description The properties of the event, as in a tracking message. */
            properties?: {
                [key: string]: unknown;
            };
        };
        /** @description The recent part of a story. Each list has its latest change first. */
        StoryBody: {
            /** @description The conversations. */
            conversations: components["schemas"]["ConversationBody"][];
            /** @description Notes, answers, failures, and the latest other events of each name. */
            events: components["schemas"]["StoryEventBody"][];
            /** @description The matters, open ones first. */
            matters: components["schemas"]["MatterBody"][];
            /** @description The number of further entries, by the name of their list. */
            more?: {
                [key: string]: number;
            };
            /** @description The orders. */
            orders: components["schemas"]["OrderBody"][];
            /** @description The subscriptions, running and paused ones first. */
            subscriptions?: components["schemas"]["SubscriptionBody"][];
            /** @description Whether there are older messages, which `more` does not count. */
            truncated?: boolean;
        };
        /** @description An event that is part of no order, matter or conversation. */
        StoryEventBody: {
            /** @description The channel. */
            channel: string;
            /** @description Whether this key is public, so that anybody can have sent it. */
            claimed?: boolean;
            /** @description The other properties as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The name of the event. A view has its type first, as in `page Checkout`. */
            event: string;
            /** @description The kind. */
            kind: components["schemas"]["StoryEventKind"];
            /** @description The reason. */
            reason?: string | null;
            /** @description The write key or import. */
            source: string;
            /** @description The words. */
            text?: string | null;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /**
         * @description The kind of an event in a story.
         * @enum {string}
         */
        StoryEventKind: "note" | "answer" | "failure" | "notable" | "routine";
        /** @description A request about a person, without its sender. */
        SubjectAccessBody: {
            /** @description The use case, such as `read_profile`. */
            action: string;
            /** @description The reason. Absent if the request also concerned another person. */
            reason?: string | null;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /** @description All that is held on one person. Identifiers of other people are replaced by `***`. */
        SubjectBody: {
            /** @description The requests about the person in the audit log. */
            accesses: components["schemas"]["SubjectAccessBody"][];
            /** @description The operator facts that name the person. */
            facts: components["schemas"]["SubjectFactBody"][];
            /** @description The interactions, latest first, also those that were taken back. */
            interactions: components["schemas"]["InteractionBody"][];
            profile?: components["schemas"]["ProfileBody"] | null;
            /** @description The sources of the interactions. */
            sources: components["schemas"]["SubjectSourceBody"][];
            /** @description The counts, and what is left out. It is the last member. */
            summary: components["schemas"]["SubjectSummaryBody"];
            /** @description The time of the export, RFC 3339. */
            time: string;
            /** @description The recorded entries into segments, and exits from them. */
            transitions: components["schemas"]["SubjectTransitionBody"][];
        };
        /** @description An operator fact, without its author. */
        SubjectFactBody: {
            /** @description The reason. Absent if the fact also names another person. */
            reason?: string | null;
            /** @description The statement. */
            statement: components["schemas"]["FactStatement"];
            /** @description The time, RFC 3339. */
            time: string;
            /** @description Whether it was undone. */
            undone: boolean;
        };
        /** @description A source of the interactions of a person. */
        SubjectSourceBody: {
            /**
             * Format: int64
             * @description The number of interactions.
             */
            interactions: number;
            /** @description The name of the write key or import. */
            name: string;
        };
        /** @description The end of an export for a person. */
        SubjectSummaryBody: {
            /**
             * Format: int64
             * @description The number of further interactions that only `inferred` includes.
             */
            inferredLeftOut: number;
            /**
             * Format: int64
             * @description The number of interactions in the export.
             */
            interactions: number;
            /** @description A sentence for each part that is missing. */
            omissions: string[];
        };
        /** @description An entry of a person into a segment, or an exit. */
        SubjectTransitionBody: {
            /** @description Whether the person was a member afterwards. */
            member: boolean;
            /** @description The name of the segment. Absent if it was deleted. */
            segment?: string | null;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /** @description A subscription: the steps and the payments of a customer with one id, or else with one plan. */
        SubscriptionBody: {
            /** @description The amount of this payment, such as `9.90`. */
            amount?: string | null;
            /** @description Whether this key is public, so that anybody can have sent it. */
            claimed?: boolean;
            /** @description Its currency. */
            currency?: string | null;
            /** @description The other properties of its steps as texts, by their names in snake_case. */
            details?: {
                [key: string]: string;
            };
            /** @description The id. */
            id?: string | null;
            /** @description The event of the latest step. Absent if only payments report the subscription. */
            lastStep?: string | null;
            /** @description The time of the latest payment, RFC 3339. */
            paidAt?: string | null;
            /** @description The latest plan. */
            plan?: string | null;
            /** @description The reason of this step, or of the end. */
            reason?: string | null;
            /** @description The time since which it has this state, RFC 3339. */
            since: string;
            /** @description The write key or import that reported the latest step. */
            source: string;
            /** @description The state. */
            state: components["schemas"]["SubscriptionState"];
            /** @description The time of the latest step or payment, RFC 3339. */
            updatedAt: string;
        };
        /**
         * @description The state of a subscription.
         * @enum {string}
         */
        SubscriptionState: "running" | "paused" | "cancelled" | "ended";
        /** @description The customers that share an identifier. */
        Successors: {
            /** @description Whether there are more customers than listed. */
            more: boolean;
            /** @description The profile ids of these customers, at most 16. */
            profiles: string[];
        };
        /**
         * @description The way by which a request came.
         * @enum {string}
         */
        Surface: "api" | "console" | "mcp" | "context" | "connector" | "customer_token" | "oauth" | "page" | "unknown";
        /** @description The answers to a survey. */
        SurveyBody: {
            /**
             * Format: int64
             * @description The number of answers.
             */
            count: number;
            /**
             * Format: double
             * @description The latest score.
             */
            last: number;
            /** @description The time of the latest answer, RFC 3339. */
            lastTime: string;
            /**
             * Format: double
             * @description The highest score.
             */
            max: number;
            /**
             * Format: double
             * @description The mean, rounded to a thousandth.
             */
            mean: number;
            /**
             * Format: double
             * @description The lowest score.
             */
            min: number;
        };
        /** @description The count and the sums of all matches. */
        TallyBody: {
            /**
             * Format: int64
             * @description The number of matches. An order, a matter or a conversation is one, whatever its messages.
             */
            count: number;
            /** @description Up to 32 kinds of matches, events last. */
            kinds: components["schemas"]["TallyKindBody"][];
            /** @description In a search, the number of the match of each of the first hits. The other hits are partial. */
            ofHits?: number[];
            /**
             * Format: int64
             * @description In a search, the number of further hits. They lack a word, and are not counted.
             */
            partial?: number;
            /** @description Whether a limit has kept older messages out of the count and the sums. */
            truncated?: boolean;
        };
        /** @description The matches of one kind. */
        TallyKindBody: {
            /**
             * Format: int64
             * @description The number of matches.
             */
            count: number;
            /** @description The name of the event, or else the type of the message. */
            event?: string | null;
            /** @description `order`, `ticket`, `promise`, `feedback`, `conversation` or `event`. */
            kind: string;
            /** @description The number of matches that the totals lack, by reason, such as `cancelled`. */
            notSummed?: {
                [key: string]: number;
            };
            /** @description The refunds of these orders by currency. They are not subtracted from the totals. */
            refunded?: {
                [key: string]: string;
            };
            /** @description The sums of their amounts by currency, such as `360.00`. `XXX` stands for none. */
            totals?: {
                [key: string]: string;
            };
        };
        /**
         * @description The kind of a task in a queue.
         * @enum {string}
         */
        TaskKind: "ticket" | "conversation" | "promise" | "survey";
        /**
         * Format: double
         * @description A fixed-point number with three decimals. In JSON, 8450 thousandths are `8.45`. The conversion
         *     is exact up to 2^53 thousandths.
         */
        Thousandths: number;
        /** @description A page of a timeline, latest first. */
        TimelinePage: {
            /**
             * @description With `changes` or `q`, the traits that these interactions changed, latest first. A search
             *     adds the changes that it asks for.
             */
            changes?: components["schemas"]["TraitChangeBody"][];
            /** @description The ids of up to 32 profiles that only a page connects with this one. They are left out. */
            claims?: string[];
            /** @description In a search, a hit for each of the interactions. */
            hits?: components["schemas"]["HitBody"][];
            /** @description The canonical profile id. */
            id: string;
            /** @description The interactions, latest first. In a search, best first. */
            interactions: components["schemas"]["InteractionBody"][];
            /** @description The token of the next page, for the parameter `page`. Absent on the last page. */
            next?: string | null;
            /** @description The token for `page` that continues a truncated search in the older interactions. */
            older?: string | null;
            /** @description Whether the key only claims a customer, so that the response has only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            /** @description With `tally`, the count and the sums of all pages. Only the first page has it. */
            tally?: components["schemas"]["TallyBody"];
            /** @description The time zone of the workspace, unless it is UTC. */
            timeZone?: string | null;
            /** @description Whether a limit has kept older interactions out of the search or of `changes`. */
            truncated?: boolean;
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description A touchpoint of the journey. */
        TouchpointBody: {
            /**
             * @description Its groups in the measures `touches`, `friction`, `drop_offs`, `nps`, `csat`, `ces` and
             *     `peak_end`, as far as it has data.
             */
            measures: {
                [key: string]: components["schemas"]["MeasureGroupBody"];
            };
            /** @description Whether the settings mark it as decisive. */
            momentOfTruth: boolean;
            /** @description The name. */
            name: string;
        };
        /** @description The response to a request whose messages have been processed. */
        TrackingAnswer: {
            /** @description Whether the accepted messages have the mark of `import_run`. Absent without this parameter. */
            marked?: boolean | null;
            /** @description The position of the messages. A read with `after=<position>` includes them. */
            position: string;
            /** @description Always true. */
            success: boolean;
            /** @description The verdicts, in the order of the messages. */
            verdicts: components["schemas"]["Verdict"][];
        };
        /** @description The value with its source and time if `verbose`, otherwise alone. */
        TraitBody: components["schemas"]["SourcedTrait"] | unknown;
        /** @description A change of the value of a trait. */
        TraitChangeBody: {
            /** @description The value until then. Absent if none is known. */
            before?: unknown;
            /** @description The id of the message, if the caller may see this message. */
            messageId?: string | null;
            /** @description The name of the trait. */
            name: string;
            /** @description Whether it can have been earlier: of equal statements, retention keeps only the latest. */
            reduced?: boolean;
            /** @description The write key or import. */
            source: string;
            /** @description The time of the change, RFC 3339. */
            time: string;
            /** @description The new value. Null if the trait was removed. */
            value: unknown;
        };
        /** @description The values that a trait has had. */
        TraitHistoryBody: {
            /** @description The ids of up to 32 profiles that only a page connects with this one. They are left out. */
            claims?: string[];
            /** @description The changes, latest first. */
            history: components["schemas"]["TraitChangeBody"][];
            /** @description The canonical profile id. */
            id: string;
            /** @description Whether the key only claims a customer, so that the response has only its own messages. */
            ownMessagesOnly?: boolean;
            /** @description Whether identity work on the customer is pending. */
            pending: boolean;
            rule?: components["schemas"]["TraitRuleBody"] | null;
            /** @description The causes for which older values can be missing: `budget` or `retention`. */
            truncated?: string[];
            /** @description The fields that the caller may not see, or sees in part. */
            withheld?: components["schemas"]["WithheldBody"][];
        };
        /** @description The rule that chooses among the statements on a trait. Servers always outrank public keys. */
        TraitRuleBody: {
            /** @description Whether an empty value changes nothing. */
            ignoreEmpty: boolean;
            /** @description The statement that holds among those of equally ranked sources: `newest` or `oldest`. */
            keep: string;
            /** @description The sources that outrank all others, best first. */
            sources?: string[];
        };
        /** @description A change of the members of a segment. */
        TransitionBody: {
            /** @description Whether only the audience has changed, as by a consent. A copy of the members skips it. */
            audienceOnly?: boolean;
            /** @description The cause. */
            cause: components["schemas"]["TransitionCause"];
            /** @description Whether it is a trigger. Act only on these. */
            fired: boolean;
            /** @description The id of the transition, which is the same on every node and in every delivery. */
            id: string;
            /** @description The kind. */
            kind: components["schemas"]["TransitionKind"];
            /** @description A position with which a read includes the cause. */
            position: string;
            /** @description The profile ids from which the customer was merged or split. */
            previousIds?: string[];
            /** @description The profile id. */
            profileId: string;
            reason?: components["schemas"]["TransitionReason"] | null;
            /** @description The name of the segment. */
            segment: string;
            /** @description The time at which it was recorded. */
            since: string;
        };
        /**
         * @description The cause of a transition.
         * @enum {string}
         */
        TransitionCause: "message" | "time" | "identity" | "definition" | "import" | "rebuild";
        /**
         * @description The kind of a transition. A copy of the members adds the id on `entered` and `inherited`, and
         *     removes it on the others.
         * @enum {string}
         */
        TransitionKind: "entered" | "exited" | "inherited" | "ended";
        /**
         * @description The reason why a transition is no trigger.
         * @enum {string}
         */
        TransitionReason: "no_consent" | "cooldown" | "once" | "no_backfill" | "maintenance" | "disabled" | "no_entry" | "id_changed";
        /** @description A page of transitions. */
        TransitionsBody: {
            /** @description The transitions, oldest first. */
            changes: components["schemas"]["TransitionBody"][];
            /** @description The cursor of the next page. */
            cursor: string;
            /** @description Whether there are more transitions. */
            more: boolean;
        };
        /** @description The transitions of a segment that fire: only these reach webhooks. */
        TriggerBody: {
            /** @description Whether a new or changed definition and an import of history fire too. */
            backfill?: boolean;
            /** @description The shortest time between two entries of a customer that fire, such as `7d`. */
            cooldown?: string | null;
            /** @description Whether only the first entry of a customer fires. */
            once?: boolean;
            /** @description The consent that a customer must have granted, also to be in a list of the members. */
            purpose?: string | null;
        };
        /**
         * @description The reason why the message of a link is unknown.
         * @enum {string}
         */
        UnknownMessage: "expired" | "erased" | "withheld" | "limit";
        /** @description The verdict on one message. */
        Verdict: {
            /** @description The reason in words, or the facts that were not taken. */
            detail?: string | null;
            /** @description The id that the node has made for a matter without one. */
            matterId?: string | null;
            /** @description The message id, given or derived. Absent if a rejected message has none. */
            messageId?: string | null;
            /** @description The corrections that the node made. */
            notes?: components["schemas"]["Note"][];
            reason?: components["schemas"]["RejectReason"] | null;
            /** @description The outcome. */
            verdict: components["schemas"]["VerdictKind"];
        };
        /**
         * @description The outcome of a message.
         * @enum {string}
         */
        VerdictKind: "accepted" | "duplicate" | "rejected";
        /** @description A webhook without its secret. */
        WebhookBody: {
            /** @description The time of creation. */
            created: string;
            /** @description The number of messages that the address did not accept in time. They can be sent again. */
            deadLetters: number;
            /** @description Whether the address has responded with 410. It receives nothing until a replay. */
            disabled?: boolean;
            /** @description The time since which the address has accepted no message, if the last one failed. */
            failingSince?: string | null;
            /** @description The id. */
            id: string;
            /** @description The reason of the last failure. */
            lastError?: string | null;
            /** @description The segments whose triggers it receives. Without any, it receives the changes of customers. */
            segments?: string[];
            /** @description The address that receives the messages. */
            url: string;
        };
        /** @description A webhook with its secret, which is never shown again. */
        WebhookSecretBody: {
            /** @description The secret that signs the messages, in the form of the Standard Webhooks libraries. */
            secret: string;
            /** @description The webhook. */
            webhook: components["schemas"]["WebhookBody"];
        };
        /**
         * @description A field of a response that is absent, incomplete or masked.
         *
         *     The list depends on the policy of the workspace and on the consent of the customer. It does not
         *     depend on the other data, so a withheld field can also be empty.
         */
        WithheldBody: {
            /** @description The name of the field, such as `orders`. */
            field: string;
            /** @description The reason. */
            reason: components["schemas"]["WithheldReason"];
        };
        /**
         * @description The reason why a field is withheld.
         * @enum {string}
         */
        WithheldReason: "purpose" | "consent" | "masked" | "internal";
        /** @description A match of a word of the query. */
        WordMatch: {
            /** @description The field that matches best. */
            field: string;
            /**
             * @description The kind of the match: `exact`, `identifier`, `digits`, `phrase`, `script`, `compound`,
             *     `nickname`, `prefix`, `typo` or `sound`.
             */
            kind: string;
            /**
             * Format: int64
             * @description The points: the weight of the field, reduced by the kind of the match.
             */
            points: number;
            /** @description The text that matches. */
            text: string;
            /** @description The text in the query. */
            word: string;
        };
        /** @description A text in a conversation. */
        WordsBody: {
            /** @description The agent. */
            agent?: string | null;
            /** @description Whether this key is public, so that anybody can have sent it. */
            claimed?: boolean;
            /** @description The name of the event. */
            event: string;
            /** @description Whether the text is a summary, a note or a transcript, and not the words of this side. */
            reported?: boolean;
            /** @description The side that speaks. */
            side: components["schemas"]["Side"];
            /** @description The write key or import. */
            source: string;
            /** @description The text, without markup and quoted mails. */
            text: string;
            /** @description The time, RFC 3339. */
            time: string;
        };
        /** @description The signed report of a wrong merge. All times are RFC 3339. */
        WrongMergeBody: {
            /** @description The two customers. Only `a`, if the request has no `b` and no other customer is found. */
            customers: components["schemas"]["ExposedCustomerBody"][];
            /** @description The recorded lists, searches and exports that had it. */
            lists: components["schemas"]["ExposingReadBody"][];
            /** @description An identifier of each further customer who was one profile with either of the two. */
            others: string[];
            /** @description The periods in which a profile had data of both, earliest first. */
            periods: components["schemas"]["ExposurePeriodBody"][];
            /** @description The key that verifies the reports and the receipts of the workspace: Ed25519, in base64url. */
            publicKey: string;
            /** @description The recorded reads of such a profile. */
            reads: components["schemas"]["ExposingReadBody"][];
            /** @description A compact JWS (EdDSA) whose payload is this report without the signature. */
            signature?: string;
            /** @description The time of the report. */
            time: string;
            /** @description The triggers that fired for it. */
            triggers: components["schemas"]["ExposingTriggerBody"][];
            /** @description All that the report could not know. */
            unknown: components["schemas"]["ReportGapBody"][];
            /** @description The webhooks that were told of it. */
            webhooks: components["schemas"]["ExposingWebhookBody"][];
            /** @description The name of the workspace. */
            workspace: string;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type AccountBody = components['schemas']['AccountBody'];
export type AccountMatterBody = components['schemas']['AccountMatterBody'];
export type AccountMemberBody = components['schemas']['AccountMemberBody'];
export type AccountNpsBody = components['schemas']['AccountNpsBody'];
export type AccountsBody = components['schemas']['AccountsBody'];
export type AccountTraitOriginBody = components['schemas']['AccountTraitOriginBody'];
export type ActiveDaysBody = components['schemas']['ActiveDaysBody'];
export type AnnotationBody = components['schemas']['AnnotationBody'];
export type AnnotationCounts = components['schemas']['AnnotationCounts'];
export type AnnotationHistoryBody = components['schemas']['AnnotationHistoryBody'];
export type AnnotationHistoryRequest = components['schemas']['AnnotationHistoryRequest'];
export type AnnotationPreviewBody = components['schemas']['AnnotationPreviewBody'];
export type AnnotationStatusBody = components['schemas']['AnnotationStatusBody'];
export type BadExperienceBody = components['schemas']['BadExperienceBody'];
export type BatchMessage = components['schemas']['BatchMessage'];
export type BulkMergeBody = components['schemas']['BulkMergeBody'];
export type BulkMergeRequest = components['schemas']['BulkMergeRequest'];
export type CandidateBody = components['schemas']['CandidateBody'];
export type CatalogBody = components['schemas']['CatalogBody'];
export type CatalogNameBody = components['schemas']['CatalogNameBody'];
export type CatalogValueBody = components['schemas']['CatalogValueBody'];
export type ChangeBody = components['schemas']['ChangeBody'];
export type ChangeCause = components['schemas']['ChangeCause'];
export type ChangeKind = components['schemas']['ChangeKind'];
export type ChangesBody = components['schemas']['ChangesBody'];
export type ClaimedConsent = components['schemas']['ClaimedConsent'];
export type ClaimedPreference = components['schemas']['ClaimedPreference'];
export type CommentBody = components['schemas']['CommentBody'];
export type CommentsBody = components['schemas']['CommentsBody'];
export type ComparedProfileBody = components['schemas']['ComparedProfileBody'];
export type ComputedTraitBody = components['schemas']['ComputedTraitBody'];
export type ComputedTraitRequest = components['schemas']['ComputedTraitRequest'];
export type ComputedTraitsBody = components['schemas']['ComputedTraitsBody'];
export type ConditionBody = components['schemas']['ConditionBody'];
export type ConsentBody = components['schemas']['ConsentBody'];
export type ConsentRequest = components['schemas']['ConsentRequest'];
export type ContextBody = components['schemas']['ContextBody'];
export type ContextFact = components['schemas']['ContextFact'];
export type ConversationBody = components['schemas']['ConversationBody'];
export type ConversationsPage = components['schemas']['ConversationsPage'];
export type CountBody = components['schemas']['CountBody'];
export type CustomerMatch = components['schemas']['CustomerMatch'];
export type CustomerMeasuresBody = components['schemas']['CustomerMeasuresBody'];
export type CustomerTokenBody = components['schemas']['CustomerTokenBody'];
export type CustomerTokenRequest = components['schemas']['CustomerTokenRequest'];
export type DeliveriesBody = components['schemas']['DeliveriesBody'];
export type DeliveryBody = components['schemas']['DeliveryBody'];
export type DuplicateBody = components['schemas']['DuplicateBody'];
export type DuplicatesBody = components['schemas']['DuplicatesBody'];
export type EmotionBody = components['schemas']['EmotionBody'];
export type ErasedIdentifierBody = components['schemas']['ErasedIdentifierBody'];
export type ErasureBody = components['schemas']['ErasureBody'];
export type ErasureCounts = components['schemas']['ErasureCounts'];
export type ErasureMode = components['schemas']['ErasureMode'];
export type ErasureNodeBody = components['schemas']['ErasureNodeBody'];
export type ErasurePreviewBody = components['schemas']['ErasurePreviewBody'];
export type ErasureRequest = components['schemas']['ErasureRequest'];
export type ErasuresBody = components['schemas']['ErasuresBody'];
export type ErasureStatus = components['schemas']['ErasureStatus'];
export type ErasureStepBody = components['schemas']['ErasureStepBody'];
export type ErrorCode = components['schemas']['ErrorCode'];
export type ErrorDetail = components['schemas']['ErrorDetail'];
export type EvaluationBound = components['schemas']['EvaluationBound'];
export type ExperienceBody = components['schemas']['ExperienceBody'];
export type ExposedConsentBody = components['schemas']['ExposedConsentBody'];
export type ExposedCustomerBody = components['schemas']['ExposedCustomerBody'];
export type ExposedDataBody = components['schemas']['ExposedDataBody'];
export type ExposedItemBody = components['schemas']['ExposedItemBody'];
export type ExposedNoteBody = components['schemas']['ExposedNoteBody'];
export type ExposingReadBody = components['schemas']['ExposingReadBody'];
export type ExposingTriggerBody = components['schemas']['ExposingTriggerBody'];
export type ExposingWebhookBody = components['schemas']['ExposingWebhookBody'];
export type ExposureCauseBody = components['schemas']['ExposureCauseBody'];
export type ExposurePeriodBody = components['schemas']['ExposurePeriodBody'];
export type FacetValue = components['schemas']['FacetValue'];
export type FactBody = components['schemas']['FactBody'];
export type FactStatement = components['schemas']['FactStatement'];
export type FieldCoverageBody = components['schemas']['FieldCoverageBody'];
export type ForecastBody = components['schemas']['ForecastBody'];
export type ForecastRequest = components['schemas']['ForecastRequest'];
export type Fragment = components['schemas']['Fragment'];
export type Highlight = components['schemas']['Highlight'];
export type HitBody = components['schemas']['HitBody'];
export type HoldoutBody = components['schemas']['HoldoutBody'];
export type IdentifierBody = components['schemas']['IdentifierBody'];
export type ImportRunBody = components['schemas']['ImportRunBody'];
export type ImportRunsBody = components['schemas']['ImportRunsBody'];
export type ImportUndoBody = components['schemas']['ImportUndoBody'];
export type ImportUndoRequest = components['schemas']['ImportUndoRequest'];
export type InteractionBody = components['schemas']['InteractionBody'];
export type IntervalBody = components['schemas']['IntervalBody'];
export type JourneyBody = components['schemas']['JourneyBody'];
export type JourneyStageBody = components['schemas']['JourneyStageBody'];
export type JourneyStepBody = components['schemas']['JourneyStepBody'];
export type KeptPeriodBody = components['schemas']['KeptPeriodBody'];
export type KeptRefusalBody = components['schemas']['KeptRefusalBody'];
export type KeptRefusalsBody = components['schemas']['KeptRefusalsBody'];
export type KeyLink = components['schemas']['KeyLink'];
export type LastScoreBody = components['schemas']['LastScoreBody'];
export type LifetimeValueBody = components['schemas']['LifetimeValueBody'];
export type LinkBody = components['schemas']['LinkBody'];
export type LookupAnswer = components['schemas']['LookupAnswer'];
export type LookupBody = components['schemas']['LookupBody'];
export type LookupRequest = components['schemas']['LookupRequest'];
export type MatchBody = components['schemas']['MatchBody'];
export type MatchesBody = components['schemas']['MatchesBody'];
export type Matching = components['schemas']['Matching'];
export type MatchPartBody = components['schemas']['MatchPartBody'];
export type MatchRequest = components['schemas']['MatchRequest'];
export type MatterBody = components['schemas']['MatterBody'];
export type MatterKind = components['schemas']['MatterKind'];
export type MattersPage = components['schemas']['MattersPage'];
export type MatterState = components['schemas']['MatterState'];
export type MeasureBody = components['schemas']['MeasureBody'];
export type MeasureGroupBody = components['schemas']['MeasureGroupBody'];
export type MeasuresBody = components['schemas']['MeasuresBody'];
export type MembersBody = components['schemas']['MembersBody'];
export type MembershipBody = components['schemas']['MembershipBody'];
export type MergeBody = components['schemas']['MergeBody'];
export type MergeDoubt = components['schemas']['MergeDoubt'];
export type MergedProfileBody = components['schemas']['MergedProfileBody'];
export type MergeHoldBody = components['schemas']['MergeHoldBody'];
export type MergeRunBody = components['schemas']['MergeRunBody'];
export type MergesBody = components['schemas']['MergesBody'];
export type MessageBatch = components['schemas']['MessageBatch'];
export type MoneyBody = components['schemas']['MoneyBody'];
export type NewWebhookBody = components['schemas']['NewWebhookBody'];
export type Note = components['schemas']['Note'];
export type OptOutEntryBody = components['schemas']['OptOutEntryBody'];
export type OptOutsBody = components['schemas']['OptOutsBody'];
export type OrderBody = components['schemas']['OrderBody'];
export type OrdersPage = components['schemas']['OrdersPage'];
export type OrderState = components['schemas']['OrderState'];
export type OrderStepBody = components['schemas']['OrderStepBody'];
export type ParcelBody = components['schemas']['ParcelBody'];
export type PassageBody = components['schemas']['PassageBody'];
export type PeakEndBody = components['schemas']['PeakEndBody'];
export type PersonaBody = components['schemas']['PersonaBody'];
export type PointsBody = components['schemas']['PointsBody'];
export type PointsReasonBody = components['schemas']['PointsReasonBody'];
export type PreferenceBody = components['schemas']['PreferenceBody'];
export type PreferenceRequest = components['schemas']['PreferenceRequest'];
export type PreferencesBody = components['schemas']['PreferencesBody'];
export type PreviousBody = components['schemas']['PreviousBody'];
export type ProductBody = components['schemas']['ProductBody'];
export type ProfileBody = components['schemas']['ProfileBody'];
export type QueueEntryBody = components['schemas']['QueueEntryBody'];
export type QueueName = components['schemas']['QueueName'];
export type QueuesBody = components['schemas']['QueuesBody'];
export type QueueSizeBody = components['schemas']['QueueSizeBody'];
export type RankedCustomerBody = components['schemas']['RankedCustomerBody'];
export type RankingBody = components['schemas']['RankingBody'];
export type RejectReason = components['schemas']['RejectReason'];
export type ReportGap = components['schemas']['ReportGap'];
export type ReportGapBody = components['schemas']['ReportGapBody'];
export type RetentionBody = components['schemas']['RetentionBody'];
export type RetentionCounts = components['schemas']['RetentionCounts'];
export type RetentionPolicy = components['schemas']['RetentionPolicy'];
export type RetentionPreviewBody = components['schemas']['RetentionPreviewBody'];
export type RevocationBody = components['schemas']['RevocationBody'];
export type SafeguardBody = components['schemas']['SafeguardBody'];
export type SafeguardEffect = components['schemas']['SafeguardEffect'];
export type ScoreExplanation = components['schemas']['ScoreExplanation'];
export type SearchBody = components['schemas']['SearchBody'];
export type SeenBody = components['schemas']['SeenBody'];
export type SegmentBody = components['schemas']['SegmentBody'];
export type SegmentMemberBody = components['schemas']['SegmentMemberBody'];
export type SegmentRequest = components['schemas']['SegmentRequest'];
export type SegmentsBody = components['schemas']['SegmentsBody'];
export type SegmentState = components['schemas']['SegmentState'];
export type SentimentBody = components['schemas']['SentimentBody'];
export type SentimentPoint = components['schemas']['SentimentPoint'];
export type Side = components['schemas']['Side'];
export type SinceBody = components['schemas']['SinceBody'];
export type SourcedTrait = components['schemas']['SourcedTrait'];
export type SpanBody = components['schemas']['SpanBody'];
export type StageBody = components['schemas']['StageBody'];
export type StatedBody = components['schemas']['StatedBody'];
export type StatementRequest = components['schemas']['StatementRequest'];
export type StoryBody = components['schemas']['StoryBody'];
export type StoryEventBody = components['schemas']['StoryEventBody'];
export type StoryEventKind = components['schemas']['StoryEventKind'];
export type SubjectAccessBody = components['schemas']['SubjectAccessBody'];
export type SubjectBody = components['schemas']['SubjectBody'];
export type SubjectFactBody = components['schemas']['SubjectFactBody'];
export type SubjectSourceBody = components['schemas']['SubjectSourceBody'];
export type SubjectSummaryBody = components['schemas']['SubjectSummaryBody'];
export type SubjectTransitionBody = components['schemas']['SubjectTransitionBody'];
export type SubscriptionBody = components['schemas']['SubscriptionBody'];
export type SubscriptionState = components['schemas']['SubscriptionState'];
export type Successors = components['schemas']['Successors'];
export type Surface = components['schemas']['Surface'];
export type SurveyBody = components['schemas']['SurveyBody'];
export type TallyBody = components['schemas']['TallyBody'];
export type TallyKindBody = components['schemas']['TallyKindBody'];
export type TaskKind = components['schemas']['TaskKind'];
export type Thousandths = components['schemas']['Thousandths'];
export type TimelinePage = components['schemas']['TimelinePage'];
export type TouchpointBody = components['schemas']['TouchpointBody'];
export type TrackingAnswer = components['schemas']['TrackingAnswer'];
export type TraitBody = components['schemas']['TraitBody'];
export type TraitChangeBody = components['schemas']['TraitChangeBody'];
export type TraitHistoryBody = components['schemas']['TraitHistoryBody'];
export type TraitRuleBody = components['schemas']['TraitRuleBody'];
export type TransitionBody = components['schemas']['TransitionBody'];
export type TransitionCause = components['schemas']['TransitionCause'];
export type TransitionKind = components['schemas']['TransitionKind'];
export type TransitionReason = components['schemas']['TransitionReason'];
export type TransitionsBody = components['schemas']['TransitionsBody'];
export type TriggerBody = components['schemas']['TriggerBody'];
export type UnknownMessage = components['schemas']['UnknownMessage'];
export type Verdict = components['schemas']['Verdict'];
export type VerdictKind = components['schemas']['VerdictKind'];
export type WebhookBody = components['schemas']['WebhookBody'];
export type WebhookSecretBody = components['schemas']['WebhookSecretBody'];
export type WithheldBody = components['schemas']['WithheldBody'];
export type WithheldReason = components['schemas']['WithheldReason'];
export type WordMatch = components['schemas']['WordMatch'];
export type WordsBody = components['schemas']['WordsBody'];
export type WrongMergeBody = components['schemas']['WrongMergeBody'];
export type $defs = Record<string, never>;
export type operations = Record<string, never>;
