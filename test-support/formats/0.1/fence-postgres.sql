--
-- PostgreSQL database dump
--

\restrict jd5yZ2TtYkYUXCK5FKtplRbwxzLOcqYTle505SVfdeUvZX9QNP7gQu9edT4YfoO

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

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: doyen_fences; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doyen_fences (
    key text NOT NULL,
    mark jsonb NOT NULL
);


--
-- Data for Name: doyen_fences; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.doyen_fences (key, mark) FROM stdin;
clé 🔑	{"epoch": 7, "holder": "café", "cluster": "épicerie 🛒"}
\.


--
-- Name: doyen_fences doyen_fences_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doyen_fences
    ADD CONSTRAINT doyen_fences_pkey PRIMARY KEY (key);


--
-- PostgreSQL database dump complete
--

\unrestrict jd5yZ2TtYkYUXCK5FKtplRbwxzLOcqYTle505SVfdeUvZX9QNP7gQu9edT4YfoO

