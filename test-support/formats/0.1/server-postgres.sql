--
-- PostgreSQL database dump
--

\restrict thJ9IEx2PgW18QOdhNVhGQHYQcIlZU3RXjkCAVjKaaKIhOicL9kmZFHuKxV4Y08

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: doyen; Type: SCHEMA; Schema: -; Owner: -
--

CREATE SCHEMA doyen;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: claims; Type: TABLE; Schema: doyen; Owner: -
--

CREATE TABLE doyen.claims (
    room text NOT NULL,
    instance text NOT NULL,
    claim text NOT NULL
);


--
-- Name: entries; Type: TABLE; Schema: doyen; Owner: -
--

CREATE TABLE doyen.entries (
    room text NOT NULL,
    key text NOT NULL,
    "position" bigint NOT NULL,
    journal text NOT NULL,
    entry text NOT NULL
);


--
-- Name: instances; Type: TABLE; Schema: doyen; Owner: -
--

CREATE TABLE doyen.instances (
    id text NOT NULL,
    url text,
    expires_at timestamp with time zone NOT NULL
);


--
-- Name: records; Type: TABLE; Schema: doyen; Owner: -
--

CREATE TABLE doyen.records (
    room text NOT NULL,
    key text NOT NULL,
    record bytea NOT NULL
);


--
-- Data for Name: claims; Type: TABLE DATA; Schema: doyen; Owner: -
--

COPY doyen.claims (room, instance, claim) FROM stdin;
\.


--
-- Data for Name: entries; Type: TABLE DATA; Schema: doyen; Owner: -
--

COPY doyen.entries (room, key, "position", journal, entry) FROM stdin;
K___D4Xiw_HLLOHF6oYOiwr8XWfYQCUEtwn3ZNmgfOA	"épicerie 🛒\\ndoyen:server\\nroom"	19	bee6f2a8-9c39-4ad7-8490-bdfedb9666e4	"{\\"type\\":\\"checkpoint\\",\\"voter\\":\\"doyen:server\\",\\"promised\\":\\"1/2het5snytpl7nqi1\\",\\"snapshot\\":{\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"step\\":17,\\"fork\\":\\"1/2het5snytpl7nqi1\\",\\"voters\\":[{\\"doyen:server\\":\\"doyen:server\\"}],\\"version\\":3,\\"provisional\\":null,\\"callers\\":[{\\"instance\\":\\"tu5VrdKlxScOGeXL.7n7mqbljk65yvfki\\",\\"id\\":16,\\"index\\":16,\\"time\\":1767225607000,\\"outcomes\\":[{\\"id\\":16}]}],\\"retired\\":[],\\"horizon\\":0,\\"horizonTime\\":0,\\"index\\":16,\\"stake\\":16,\\"value\\":{\\"items\\":[\\"crème brûlée 🍮\\",\\"jalapeño 🌶️\\",\\"寿司\\",\\"\\\\\\"a\\\\\\\\b\\\\\\"\\\\n \\",\\"œufs 🥚\\"],\\"reminders\\":[],\\"padding\\":\\"\\"},\\"time\\":1767225606766,\\"timers\\":[{\\"name\\":\\"ring\\",\\"input\\":\\"goûter ⏰\\",\\"id\\":\\"HJesFNyZolVoK5FQ\\",\\"dueAt\\":1767229206074,\\"from\\":{\\"id\\":\\"café\\",\\"instance\\":\\"tu5VrdKlxScOGeXL.7n7mqbljk65yvfki\\",\\"user\\":\\"Zoé 🦊\\"}}],\\"log\\":{\\"first\\":1,\\"last\\":1,\\"chunks\\":{\\"1\\":{\\"callers\\":[{\\"id\\":\\"café\\",\\"instance\\":\\"tu5VrdKlxScOGeXL.7n7mqbljk65yvfki\\",\\"user\\":\\"Zoé 🦊\\"}],\\"calls\\":[{\\"id\\":1,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606059,\\"input\\":\\"crème brûlée 🍮\\"},{\\"id\\":2,\\"name\\":\\"remind\\",\\"from\\":0,\\"time\\":1767225606074,\\"input\\":\\"goûter ⏰\\"},{\\"id\\":3,\\"name\\":\\"pad\\",\\"from\\":0,\\"time\\":1767225606081,\\"input\\":60000,\\"fingerprint\\":\\"7x7adr\\"},{\\"id\\":4,\\"name\\":\\"pad\\",\\"from\\":0,\\"time\\":1767225606110,\\"input\\":0,\\"fingerprint\\":\\"laq2fb\\"},{\\"id\\":5,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606125,\\"input\\":\\"x\\"},{\\"id\\":6,\\"name\\":\\"remove\\",\\"from\\":0,\\"time\\":1767225606136,\\"input\\":\\"x\\",\\"fingerprint\\":\\"rxy20l\\"},{\\"id\\":7,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606160,\\"input\\":\\"x\\"},{\\"id\\":8,\\"name\\":\\"remove\\",\\"from\\":0,\\"time\\":1767225606170,\\"input\\":\\"x\\",\\"fingerprint\\":\\"rxy20l\\"},{\\"id\\":9,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606179,\\"input\\":\\"x\\"},{\\"id\\":10,\\"name\\":\\"remove\\",\\"from\\":0,\\"time\\":1767225606186,\\"input\\":\\"x\\",\\"fingerprint\\":\\"rxy20l\\"},{\\"id\\":11,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606193,\\"input\\":\\"x\\"},{\\"id\\":12,\\"name\\":\\"remove\\",\\"from\\":0,\\"time\\":1767225606209,\\"input\\":\\"x\\",\\"fingerprint\\":\\"rxy20l\\"},{\\"id\\":13,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606220,\\"input\\":\\"jalapeño 🌶️\\"},{\\"id\\":14,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606230,\\"input\\":\\"寿司\\"},{\\"id\\":15,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606237,\\"input\\":\\"\\\\\\"a\\\\\\\\b\\\\\\"\\\\n \\"},{\\"id\\":16,\\"name\\":\\"add\\",\\"from\\":0,\\"time\\":1767225606766,\\"input\\":\\"œufs 🥚\\"}]}},\\"callers\\":[{\\"id\\":\\"café\\",\\"instance\\":\\"tu5VrdKlxScOGeXL.7n7mqbljk65yvfki\\",\\"user\\":\\"Zoé 🦊\\"}]}}}"
K___D4Xiw_HLLOHF6oYOiwr8XWfYQCUEtwn3ZNmgfOA	"épicerie 🛒\\ndoyen:server\\nroom"	20	bee6f2a8-9c39-4ad7-8490-bdfedb9666e4	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"committed\\":17,\\"time\\":1767225607193,\\"sequence\\":35,\\"update\\":{\\"deltas\\":[{\\"base\\":{\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"step\\":17},\\"patch\\":{\\"step\\":18,\\"callers\\":{\\"0\\":{\\"outcomes\\":{\\"splice\\":[[0,1,[]]]}}},\\"time\\":1767225607192}}]}}"
K___D4Xiw_HLLOHF6oYOiwr8XWfYQCUEtwn3ZNmgfOA	"épicerie 🛒\\ndoyen:server\\nroom"	21	bee6f2a8-9c39-4ad7-8490-bdfedb9666e4	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"committed\\":18,\\"time\\":1767225608195,\\"sequence\\":37,\\"update\\":{\\"deltas\\":[{\\"base\\":{\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"step\\":18},\\"batch\\":{\\"time\\":1767225608194,\\"released\\":[],\\"calls\\":[[{\\"id\\":\\"b8lm6ol8ggbj\\",\\"instance\\":\\"Kr9rmMPRLSHJL8MU.v37ub8lm6ol8ggbj\\",\\"user\\":\\"Bob\\"},\\"add\\",\\"\\",\\"piña 🍍\\"]]},\\"patch\\":{\\"step\\":19,\\"value\\":{\\"items\\":{\\"splice\\":[[5,0,[\\"piña 🍍\\"]]]}}}}]}}"
K___D4Xiw_HLLOHF6oYOiwr8XWfYQCUEtwn3ZNmgfOA	"épicerie 🛒\\ndoyen:server\\nroom"	22	bee6f2a8-9c39-4ad7-8490-bdfedb9666e4	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"committed\\":19,\\"time\\":1767225608200,\\"sequence\\":39,\\"update\\":{\\"deltas\\":[{\\"base\\":{\\"ballot\\":\\"1/2het5snytpl7nqi1\\",\\"step\\":19},\\"patch\\":{\\"step\\":20,\\"callers\\":{\\"1\\":{\\"outcomes\\":{\\"splice\\":[[0,1,[]]]}}},\\"time\\":1767225608200}}]}}"
AGbdjF4mnVucYlhzSNUqzDlM7l1N97DxI-8N4k9pr7s	"épicerie 🛒\\ndoyen:server\\nroom"	1	1e04dab6-99dd-4232-a828-627f33150080	"{\\"type\\":\\"identity\\",\\"voter\\":\\"doyen:server\\"}"
AGbdjF4mnVucYlhzSNUqzDlM7l1N97DxI-8N4k9pr7s	"épicerie 🛒\\ndoyen:server\\nroom"	2	1e04dab6-99dd-4232-a828-627f33150080	"{\\"type\\":\\"prepare\\",\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"leader\\":\\"q5pcfjzaudghx7mp\\"}"
AGbdjF4mnVucYlhzSNUqzDlM7l1N97DxI-8N4k9pr7s	"épicerie 🛒\\ndoyen:server\\nroom"	3	1e04dab6-99dd-4232-a828-627f33150080	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"committed\\":0,\\"time\\":1767225608835,\\"sequence\\":1,\\"update\\":{\\"snapshot\\":{\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"step\\":1,\\"fork\\":\\"1/q5pcfjzaudghx7mp\\",\\"voters\\":[{\\"doyen:server\\":\\"doyen:server\\"}],\\"version\\":3,\\"provisional\\":null,\\"callers\\":[],\\"retired\\":[],\\"horizon\\":0,\\"horizonTime\\":0,\\"index\\":0,\\"stake\\":0,\\"value\\":{\\"items\\":[],\\"reminders\\":[],\\"padding\\":\\"\\"},\\"time\\":1767225608834,\\"timers\\":[],\\"log\\":{\\"first\\":0,\\"last\\":0,\\"chunks\\":{},\\"callers\\":[]}},\\"deltas\\":[]}}"
AGbdjF4mnVucYlhzSNUqzDlM7l1N97DxI-8N4k9pr7s	"épicerie 🛒\\ndoyen:server\\nroom"	4	1e04dab6-99dd-4232-a828-627f33150080	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"committed\\":1,\\"time\\":1767225608848,\\"sequence\\":3,\\"update\\":{\\"deltas\\":[{\\"base\\":{\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"step\\":1},\\"batch\\":{\\"time\\":1767225608847,\\"released\\":[],\\"calls\\":[[{\\"id\\":\\"uwme82hzw40h\\",\\"instance\\":\\"tu5VrdKlxScOGeXL.5f54uwme82hzw40h\\",\\"user\\":\\"Zoé 🦊\\"},\\"add\\",\\"\\",\\"caché 🤫\\"]]},\\"patch\\":{\\"step\\":2,\\"value\\":{\\"items\\":{\\"splice\\":[[0,0,[\\"caché 🤫\\"]]]}},\\"log\\":{\\"first\\":1}}}]}}"
AGbdjF4mnVucYlhzSNUqzDlM7l1N97DxI-8N4k9pr7s	"épicerie 🛒\\ndoyen:server\\nroom"	5	1e04dab6-99dd-4232-a828-627f33150080	"{\\"type\\":\\"accept\\",\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"committed\\":2,\\"time\\":1767225608852,\\"sequence\\":5,\\"update\\":{\\"deltas\\":[{\\"base\\":{\\"ballot\\":\\"1/q5pcfjzaudghx7mp\\",\\"step\\":2},\\"patch\\":{\\"step\\":3,\\"callers\\":{\\"0\\":{\\"outcomes\\":{\\"splice\\":[[0,1,[]]]}}},\\"time\\":1767225608852}}]}}"
\.


--
-- Data for Name: instances; Type: TABLE DATA; Schema: doyen; Owner: -
--

COPY doyen.instances (id, url, expires_at) FROM stdin;
\.


--
-- Data for Name: records; Type: TABLE DATA; Schema: doyen; Owner: -
--

COPY doyen.records (room, key, record) FROM stdin;
K___D4Xiw_HLLOHF6oYOiwr8XWfYQCUEtwn3ZNmgfOA	"épicerie 🛒\\ndoyen:server"	\\x31
\.


--
-- Name: claims claims_pkey; Type: CONSTRAINT; Schema: doyen; Owner: -
--

ALTER TABLE ONLY doyen.claims
    ADD CONSTRAINT claims_pkey PRIMARY KEY (room);


--
-- Name: entries entries_pkey; Type: CONSTRAINT; Schema: doyen; Owner: -
--

ALTER TABLE ONLY doyen.entries
    ADD CONSTRAINT entries_pkey PRIMARY KEY (room, key, "position");


--
-- Name: instances instances_pkey; Type: CONSTRAINT; Schema: doyen; Owner: -
--

ALTER TABLE ONLY doyen.instances
    ADD CONSTRAINT instances_pkey PRIMARY KEY (id);


--
-- Name: records records_pkey; Type: CONSTRAINT; Schema: doyen; Owner: -
--

ALTER TABLE ONLY doyen.records
    ADD CONSTRAINT records_pkey PRIMARY KEY (room, key);


--
-- PostgreSQL database dump complete
--

\unrestrict thJ9IEx2PgW18QOdhNVhGQHYQcIlZU3RXjkCAVjKaaKIhOicL9kmZFHuKxV4Y08

