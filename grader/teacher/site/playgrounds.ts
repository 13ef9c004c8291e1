/** What runs in the site's pages: the labs' and chapters' challenges, and the home page's cluster. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { errorMessage } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Playground } from '../../grading/course/playground.ts';
import { CompileError } from '../../grading/loader/course-modules.ts';
import { loadPlayground, playgroundEntry } from '../../grading/loader/load-playground.ts';
import type { ChallengeGraph } from '../../web/playground/challenge/game.ts';
import type { FixKit } from '../../web/playground/fix/page-data.ts';
import { graphFile, labFixKit, loadLab, playableChallenges } from '../../web/playground/load-lab.ts';
import type { PlayableChallenges } from '../../web/playground/page-data.ts';
import { fixKitScript, graphScript, workerScript } from './challenge-paths.ts';
import { buildChallenges, challengesEntry, chapterFixKit, loadChallenges } from './chapter-challenges.ts';
import type { ChapterChallenge } from './figures/challenge.ts';
import type { LiveCluster } from './figures/live-cluster.ts';
import { CLUSTER_SCRIPT, clusterEntry, clusterScript, loadCluster } from './home-cluster.ts';
import { Once } from './once.ts';
import type { Problem } from './sources.ts';

type Files = ReadonlyMap<string, string | Uint8Array>;

/** The folder in the site for the files that a lab's challenges and its own page load. */
export const labAssets = (lab: string): string => `assets/labs/${lab}`;

/** Everything is computed once, because state graphs are slow, and no note can change them. */
export class Playgrounds {
  private readonly root: string;
  private readonly files = new Once<string, Files>();
  private readonly shortestWins = new Once<string, number>();
  private clusters = new Once<string, LiveCluster>();
  private chapters = new Once<string, readonly ChapterChallenge[]>();
  private chapterScripts = new Once<string, Files>();

  constructor(root: string) {
    this.root = root;
  }

  /** Undefined if the lab does not define a playground. It simulates nothing. */
  async definition({ id }: Manifest, problems: Problem[]): Promise<Playground | undefined> {
    if (!existsSync(join(this.root, playgroundEntry(id)))) return undefined;
    return reporting(playgroundEntry(id), problems, () => loadPlayground(id));
  }

  /** Path in the site → content: what it takes to play the lab's challenges. */
  async challengeFiles(lab: Manifest, problems: Problem[]): Promise<Files> {
    const build = () => this.files.get(lab.id, () => challengeFilesOf(lab));
    return (await reporting(playgroundEntry(lab.id), problems, build)) ?? new Map();
  }

  /** The length of a shortest win, according to the search. Undefined if that fails. */
  async fewestMoves(lab: Manifest, challenge: string, problems: Problem[]): Promise<number | undefined> {
    const search = async () => {
      const file = await graphFile(await loadLab(lab), challenge);
      const graph: ChallengeGraph = JSON.parse(gunzipSync(file).toString());
      return graph.fewestMoves;
    };
    return reporting(playgroundEntry(lab.id), problems, () => this.shortestWins.get(`${lab.id} ${challenge}`, search));
  }

  /** The chapter's own challenges; undefined if they cannot be loaded. It searches nothing. */
  async ofChapter(chapter: string, problems: Problem[]): Promise<readonly ChapterChallenge[] | undefined> {
    const file = challengesEntry(chapter);
    if (!existsSync(join(this.root, file))) return [];
    return reporting(file, problems, () => this.chapters.get(chapter, () => loadChallenges(this.root, chapter)));
  }

  /** Path in the site → content: what it takes to play the chapter's own challenges. */
  async chapterFiles(chapter: string, problems: Problem[]): Promise<Files> {
    if (!existsSync(join(this.root, challengesEntry(chapter)))) return new Map();
    const build = async () => scriptsOf(chapter, await buildChallenges(this.root, chapter));
    const files = await reporting(challengesEntry(chapter), problems, () => this.chapterScripts.get(chapter, build));
    return files ?? new Map();
  }

  /** Path in the site → content: what it takes to fix the lab's challenges. */
  async labFixFiles(lab: Manifest, problems: Problem[]): Promise<Files> {
    const kit = await reporting(playgroundEntry(lab.id), problems, async () => labFixKit(await loadLab(lab)));
    return fixFilesOf(labAssets(lab.id), kit);
  }

  /** The same for a chapter's own challenges. */
  async chapterFixFiles(chapter: string, problems: Problem[]): Promise<Files> {
    const file = challengesEntry(chapter);
    if (!existsSync(join(this.root, file))) return new Map();
    return fixFilesOf(chapter, await reporting(file, problems, () => chapterFixKit(this.root, chapter)));
  }

  /** Call this when a chapter's code may have changed. */
  forgetChapters(): void {
    this.clusters = new Once();
    this.chapters = new Once();
    this.chapterScripts = new Once();
  }

  /** Undefined if the chapter has none, or if it cannot be loaded. */
  async cluster(chapter: string, problems: Problem[]): Promise<LiveCluster | undefined> {
    const file = clusterEntry(chapter);
    if (!existsSync(join(this.root, file))) return undefined;
    return reporting(file, problems, () => this.clusters.get(chapter, () => loadCluster(this.root, chapter)));
  }

  /** Path in the site → content: what it takes to run the chapter's cluster, which must have been loaded. */
  async clusterFiles(chapter: string, problems: Problem[]): Promise<Files> {
    const script = await reporting(clusterEntry(chapter), problems, () => clusterScript(this.root, chapter));
    return new Map(script === undefined ? [] : [[CLUSTER_SCRIPT, script]]);
  }
}

async function challengeFilesOf(manifest: Manifest): Promise<Files> {
  return scriptsOf(labAssets(manifest.id), await playableChallenges(await loadLab(manifest)));
}

/** Each graph has its own script, so that a reader downloads only the one that they play. */
function scriptsOf(folder: string, { menu, workerCode, graphs, repairs }: PlayableChallenges): Files {
  const files = new Map([[workerScript(folder), scriptOf(workerCode)]]);
  for (const text of menu.challenges)
    files.set(graphScript(folder, text.id), scriptOf({ text, graph: graphs[text.id], repair: repairs[text.id] }));
  return files;
}

const fixFilesOf = (folder: string, kit: FixKit | undefined): Files =>
  new Map(kit === undefined ? [] : [[fixKitScript(folder), scriptOf(kit)]]);

/** For `load.browser.ts`. */
const scriptOf = (data: unknown): string => `document.currentScript.data=${JSON.stringify(data)}\n`;

/** A playground is an author's code, so whatever it throws is a problem of the course. */
async function reporting<T>(file: string, problems: Problem[], compute: () => Promise<T>): Promise<T | undefined> {
  try {
    return await compute();
  } catch (error) {
    problems.push(error instanceof CompileError ? error.problem : { file, line: 1, text: errorMessage(error) });
    return undefined;
  }
}
